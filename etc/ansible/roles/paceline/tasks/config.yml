# The input may contain secrets, so only the output is shown. Exit codes 3 and 4 mean no daemon and no quorum.
- name: Run paceline config
  ansible.builtin.command:
    cmd: paceline config {{ paceline_arguments }} -
    stdin: "{{ paceline_definition }}"
    stdin_add_newline: false
  register: paceline_result
  until: paceline_result.rc not in [3, 4]
  retries: "{{ paceline_retries }}"
  delay: 2
  check_mode: false
  changed_when: false
  ignore_errors: true
  no_log: true

- name: Report the failure of paceline config
  ansible.builtin.fail:
    msg: "{{ paceline_result.stderr_lines + paceline_result.stdout_lines }}"
  when: paceline_result.rc != 0
