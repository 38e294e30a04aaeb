- name: Wait until the cluster has settled and is healthy
  ansible.builtin.shell: paceline wait 1s && paceline status --check
  register: paceline_health
  until: paceline_health.rc == 0
  retries: "{{ paceline_retries }}"
  delay: 2
  changed_when: false
