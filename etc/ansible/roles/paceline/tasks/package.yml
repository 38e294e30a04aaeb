- name: Upload the package
  ansible.builtin.copy:
    src: "{{ paceline_package }}"
    dest: "{{ paceline_upload }}"
    mode: "0644"
  register: paceline_uploaded
  diff: false

- name: Read the offered and the installed version
  ansible.builtin.command:
    argv: "{{ paceline_commands[paceline_format][item] }}"
  loop: [offered, installed]
  register: paceline_versions
  check_mode: false
  changed_when: false
  failed_when: item == "offered" and paceline_versions.rc != 0 and not ansible_check_mode

- name: Decide whether to install the package
  ansible.builtin.set_fact:
    paceline_outdated: >-
      {{ (ansible_check_mode and paceline_uploaded is changed)
         or paceline_versions.results[0].stdout != paceline_versions.results[1].stdout }}
  changed_when: ansible_check_mode and paceline_outdated

- name: Install the package on one node at a time
  ansible.builtin.include_tasks: install.yml
  loop: "{{ ansible_play_batch }}"
  loop_control:
    loop_var: paceline_turn
  when: paceline_turn == inventory_hostname and paceline_outdated and not ansible_check_mode
