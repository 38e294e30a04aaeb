# Releases before 0.5 lack --redundant.
- name: Wait until the cluster has settled and is healthy
  ansible.builtin.shell: |
    set -e
    paceline wait 1s
    paceline status --check
    if {{ paceline_require_redundancy | bool | lower }} && paceline wait --help | grep -q -e --redundant; then
      paceline wait 1s --redundant
    fi
  register: paceline_health
  until: paceline_health.rc == 0
  retries: "{{ paceline_retries }}"
  delay: 2
  changed_when: false
