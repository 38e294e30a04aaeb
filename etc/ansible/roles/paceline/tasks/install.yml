- name: Find out whether the daemon runs
  ansible.builtin.command: systemctl is-active paceline.service
  register: paceline_active
  changed_when: false
  failed_when: false

- name: Require a healthy cluster before the upgrade
  ansible.builtin.import_tasks: healthy.yml
  when: paceline_active.rc == 0

- name: Look for zypper
  ansible.builtin.stat:
    path: /usr/bin/zypper
  register: paceline_zypper

- name: Install the package, which restarts a running daemon
  ansible.builtin.command:
    argv: "{{ paceline_installers[paceline_installer] + [paceline_upload] }}"
  environment:
    DEBIAN_FRONTEND: noninteractive
  changed_when: true

- name: Require a healthy cluster after the upgrade
  ansible.builtin.import_tasks: healthy.yml
  when: paceline_active.rc == 0
