- name: Check the definition
  ansible.builtin.import_tasks: config.yml
  vars:
    paceline_arguments: check

- name: Find out whether the node has been a member
  ansible.builtin.stat:
    path: /var/lib/paceline/cluster.yaml
    get_checksum: false
  register: paceline_member

# After the first start, the daemon keeps this file up to date.
- name: Write the definition of a new node
  ansible.builtin.copy:
    content: "{{ paceline_definition }}"
    dest: /etc/paceline/cluster.yaml
    mode: "0600"
    force: false
  diff: false

- name: Start the members
  ansible.builtin.systemd: &started
    name: paceline.service
    enabled: true
    state: started
  register: paceline_started
  when: paceline_member.stat.exists

# The cluster must know a new node before that node starts.
- name: Apply the definition on the first member
  ansible.builtin.import_tasks: apply.yml
  when:
    - not (ansible_check_mode and paceline_started is changed)
    - >-
      inventory_hostname == ansible_play_batch | map('extract', hostvars) | selectattr('paceline_member.stat', 'defined')
      | selectattr('paceline_member.stat.exists') | map(attribute='inventory_hostname') | first | default('')

- name: Start the new nodes
  ansible.builtin.systemd: *started
  when: not paceline_member.stat.exists

# With `serial`, a new cluster may have no quorum before the last batch.
- name: Wait for the new nodes
  when: not ansible_check_mode and not paceline_member.stat.exists and ansible_play_hosts[-1] in ansible_play_batch
  block:
    - name: Wait until the node has received the cluster's definition
      ansible.builtin.wait_for:
        path: /var/lib/paceline/cluster.yaml
        timeout: "{{ paceline_timeout }}"
        msg: the node has not joined the cluster; run `paceline node check` on it

    - name: Apply the definition if the node started with an older file
      ansible.builtin.import_tasks: apply.yml
      when: inventory_hostname == ansible_play_hosts[-1]
