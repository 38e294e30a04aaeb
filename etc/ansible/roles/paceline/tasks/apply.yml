- name: Compare the definition with the active one
  ansible.builtin.import_tasks: config.yml
  vars:
    paceline_arguments: diff --json

- name: Keep the comparison
  ansible.builtin.set_fact:
    paceline_difference: "{{ paceline_result.stdout | from_json }}"

- name: Show the changes to the definition
  ansible.builtin.debug:
    msg: "{{ paceline_difference.lines }}"
  changed_when: true
  when: not paceline_difference.same

- name: Apply the definition
  ansible.builtin.import_tasks: config.yml
  vars:
    paceline_arguments: apply --yes --comment Ansible --base {{ paceline_difference.version }} --wait {{ paceline_timeout }}s
  when: not paceline_difference.same and not ansible_check_mode
