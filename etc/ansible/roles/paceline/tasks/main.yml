- name: Set up paceline, and stop at the first host that fails
  any_errors_fatal: true
  block:
    # The strategies `free` and `host_pinned` would upgrade all nodes at once. They reject even a skipped `pause`.
    - name: Require the linear strategy
      ansible.builtin.pause:
      when: false

    - name: Check the variables
      ansible.builtin.assert:
        quiet: true
        that:
          - paceline_definition is string and paceline_definition | length > 0
          - paceline_package == "" or paceline_format in paceline_commands
          - paceline_key is match('(\\d+:[\\w+/=-]{43,})?$')
        fail_msg: >-
          paceline_definition must be the text of cluster.yaml, paceline_package a .deb or .rpm,
          and paceline_key "1:" followed by the output of `openssl rand -hex 32`

    - name: Install the key
      ansible.builtin.import_tasks: key.yml

    - name: Install the package
      ansible.builtin.import_tasks: package.yml
      when: paceline_package != ""

    - name: Look for the service
      ansible.builtin.command: systemctl cat paceline.service
      register: paceline_unit
      check_mode: false
      changed_when: false
      failed_when: paceline_unit.rc != 0 and not ansible_check_mode

    - name: Configure and start the cluster
      ansible.builtin.import_tasks: cluster.yml
      when: paceline_unit.rc == 0
