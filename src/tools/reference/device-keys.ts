import type { EntrySection } from "./entry-section.ts";
import { NONE, prose, REQUIRED, usually } from "./key-default.ts";

export const DEVICES: EntrySection = {
  title: "Fence devices",
  tables: [
    {
      places: ["fencing.devices.*"],
      introduction:
        "An entry of `devices` under [`fencing`](fence-devices.md). In `topology`, each node, `/PATTERN/` or `ATTRIBUTE=VALUE` has a list of levels, and each level is a list of devices.",
      keys: {
        agent: [REQUIRED, "`ipmi`, `exec`, `ssh`, or the name of an installed fence agent."],
        targets: [prose("see host-check"), "The nodes that it fences, or the plug of each."],
        params: [NONE, "The parameters of the agent."],
        options: [NONE, "How paceline uses the device."],
      },
    },
    {
      places: ["fencing.devices.*.options"],
      introduction: "The `options` of a device:",
      keys: {
        action: [
          prose("that of fencing-action"),
          "With `off`, the device leaves the node off even for a reboot.",
        ],
        "check-interval": ["1h", "The time between routine checks; 0s turns them off."],
        retries: ["2", "How often a failed call is repeated."],
        "action-limit": ["1", "The most concurrent calls; a negative number means no limit."],
        "delay-base": [
          "0s",
          "A fixed delay before a fencing, or one for each node, as in `node1:0s;node2:10s`.",
        ],
        "delay-max": ["0s", "Adds a random delay, up to this total."],
        timeout: [
          prose("that of its level"),
          "The time limit for all calls of the device together.",
        ],
        "off-timeout": [
          prose("timeout, or else fencing-timeout (20s for exec); at most 20s for ipmi and ssh"),
          "The time limit for each call of `off`.",
        ],
        "on-timeout": [prose("the same"), "The time limit for each call of `on`."],
        "reboot-timeout": [
          prose("the same"),
          "The time limit for `off` and `on`, if they have none of their own.",
        ],
        "status-timeout": [prose("the same"), "The time limit for each call of `status`."],
        "list-timeout": [prose("the same"), "The time limit for each call of `list`."],
        "verify-timeout": [
          prose("until the time limit"),
          "How long the device may report the old state after it has accepted an order.",
        ],
        "off-action": [
          usually("off", "reboot if the agent has only that"),
          "The name of the agent's action that cuts the power.",
        ],
        "on-action": ["on", "The name of the action that restores it."],
        "status-action": [
          usually("status", "monitor if the agent lacks status"),
          "The name of the action that reports the state.",
        ],
        "list-action": ["list", "The name of the action that lists the plugs."],
        "host-map": [NONE, "The plugs in Pacemaker's syntax, as in `node1:1;node2:2`."],
        "host-argument": [
          prose("from the agent's metadata"),
          "The parameter that receives the plug, or `none`.",
        ],
        "host-check": [
          prose(
            "its targets or host-map; otherwise the agent's list, or all nodes if it has no list",
          ),
          "How its nodes are found: `static-list`, `dynamic-list`, `status`, or `none` for all nodes.",
        ],
        provides: [
          prose("from the agent's metadata"),
          "`unfencing` if the action `on` must run before a node starts resources, otherwise `nothing`.",
        ],
        "on-target": [
          prose("from the agent's metadata"),
          "Only the node itself can run its unfencing.",
        ],
      },
    },
    {
      places: ["fencing.devices.*.params<ipmi>"],
      introduction: "The `params` of the agent `ipmi`:",
      keys: {
        address: [REQUIRED, "The address of the BMC."],
        port: [prose("chosen by ipmitool: 623"), "Its UDP port."],
        username: [REQUIRED, "The user."],
        "password-file": [
          prose("required without password"),
          "A file on each node with the password.",
        ],
        password: [NONE, "The password itself; prefer the file."],
        interface: ["lanplus", "`lanplus` or `lan`."],
        "cipher-suite": [prose("chosen by ipmitool"), "The number of the cipher suite."],
        privilege: [
          prose("chosen by ipmitool"),
          "`callback`, `user`, `operator` or `administrator`.",
        ],
      },
    },
    {
      places: ["fencing.devices.*.params<exec>"],
      introduction: "The `params` of the agent [`exec`](fence-devices.md#your-own-commands):",
      keys: {
        command: [
          NONE,
          "One command for all actions, which receives the action and the node as arguments.",
        ],
        off: [NONE, "The command that cuts the power."],
        on: [NONE, "The command that restores it."],
        reboot: [NONE, "The command for a device that can only reset the machine."],
        status: [NONE, "The command that reports the state."],
      },
    },
    {
      places: ["fencing.devices.*.params<ssh>"],
      introduction: "The `params` of the agent `ssh`, which is for tests only:",
      keys: {
        address: [prose("the node's name"), "The host to connect to."],
        port: [prose("chosen by ssh"), "Its port."],
        username: ["root", "The user."],
        "identity-file": [prose("chosen by ssh"), "The private key."],
        "off-command": [prose("a power-off by SysRq"), "The command that switches the node off."],
        "reboot-command": [prose("a reset by SysRq"), "The command that resets it."],
      },
    },
  ],
};
