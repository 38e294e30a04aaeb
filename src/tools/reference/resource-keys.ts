import type { EntrySection } from "./entry-section.ts";
import { NONE, prose, REQUIRED, usually } from "./key-default.ts";

export const RESOURCES: EntrySection = {
  title: "Resources",
  tables: [
    {
      places: ["resources.*"],
      introduction:
        "An entry of `resources` is a primitive, a group, a clone, a bundle or a [database](#databases). An entry of `templates` has the settings of a primitive, without `prefer`, `requires` and `notify`.",
      keys: {
        agent: [NONE, "The [agent](resources.md#agents) of a primitive."],
        template: [
          NONE,
          "The entry of `templates` from which a primitive takes its agent and settings.",
        ],
        group: [NONE, "The members of a [group](resources.md#groups), in their start order."],
        clone: [NONE, "The primitive or group that a [clone](resources.md#clones) runs."],
        bundle: [NONE, "A container with its network and storage; see below."],
        postgresql: [NONE, "A replicated PostgreSQL database."],
        mysql: [NONE, "A replicated MariaDB or MySQL database."],
        redis: [NONE, "A replicated Redis or Valkey database."],
        description: [NONE, "A comment for readers of the definition."],
        params: [NONE, "The parameters of the agent."],
        meta: [NONE, "[Meta attributes](#resource-meta-attributes)."],
        operations: [
          prose("a monitor every 10s"),
          "Operations by name, or a list of them. `[]` turns monitoring off.",
        ],
        utilization: [NONE, "The capacities that the resource uses on its node."],
        prefer: [NONE, "Nodes or sites, the best first."],
        failback: [
          prose("resource-stickiness decides"),
          "When the resource returns to a better node: `always`, `never` or `after DURATION`.",
        ],
        requires: [NONE, "The checks that must pass where it runs, or a score for each."],
        notify: [
          NONE,
          "A script that runs when its state changes on a node, or one for each state.",
        ],
      },
    },
    {
      places: ["resources.*.operations.*"],
      introduction:
        "Beside the [operation options](#operation-options), an entry of `operations` accepts:",
      keys: {
        name: [prose("the key; required in a list"), "The operation, in a list."],
        id: [prose("generated"), "A name for the entry."],
        params: [
          NONE,
          "Further parameters of the agent for this operation, such as `OCF_CHECK_LEVEL`.",
        ],
        meta: [NONE, "Options of the operation, which may depend on rules."],
      },
    },
    {
      places: ["resources.*.meta[]"],
      introduction:
        "`params`, `meta`, `attributes` and `properties` can be lists of sets, each of which applies where its [rule](placement.md#rules) matches:",
      keys: {
        values: [REQUIRED, "The names and values."],
        rule: [NONE, "When and where the set applies."],
        score: ["0", "The set with the highest score wins."],
        id: [prose("generated"), "A name for the set."],
      },
    },
    {
      places: ["resources.*.notify"],
      introduction: "`notify` can name a [script](keepalived.md#notify-scripts) for each state:",
      keys: {
        master: [NONE, "Runs when the resource has started on this node."],
        backup: [NONE, "Runs when it is not running here, but could."],
        fault: [NONE, "Runs when it has failed here, or cannot run here."],
        stop: [NONE, "Runs when the node leaves the cluster, or the resource is removed."],
        any: [NONE, "Runs after each of those, with Keepalived's four arguments."],
        timeout: ["30s", "The time after which a script is killed."],
      },
    },
    {
      places: ["defaults"],
      introduction: "The section `defaults` has:",
      keys: {
        resource: [NONE, "Meta attributes of all resources, and `failback`."],
        operation: [NONE, "Options of all operations."],
      },
    },
  ],
};

export const BUNDLES: EntrySection = {
  title: "Bundles",
  tables: [
    {
      places: ["resources.*.bundle"],
      introduction:
        "Bundles have the keys of Pacemaker. One with a `primitive` [can only be simulated](pacemaker.md#parts-that-cannot-run).",
      keys: {
        podman: [NONE, "The options of a Podman container."],
        docker: [NONE, "The same for Docker."],
        rkt: [NONE, "The same for rkt."],
        network: [NONE, "The addresses of the replicas."],
        ports: [NONE, "A list of port mappings."],
        storage: [NONE, "A list of mounts."],
        primitive: [NONE, "The resource that runs inside the container."],
      },
    },
    {
      places: ["resources.*.bundle.podman", "resources.*.bundle.docker"],
      introduction: "The options of a container:",
      keys: {
        image: [REQUIRED, "The image."],
        replicas: [usually("1", "promoted-max if that is higher"), "The number of containers."],
        "replicas-per-host": ["1", "The most containers on one node."],
        "promoted-max": ["0", "How many replicas of the primitive may be promoted."],
        network: [NONE, "The network mode of the container engine."],
        "run-command": [
          prose("that of the image; pacemaker-remoted with a primitive"),
          "The command to run in the container.",
        ],
        options: [NONE, "Further options for the engine's `run` command."],
      },
    },
    {
      places: ["resources.*.bundle.network"],
      introduction: "The `network` of a bundle:",
      keys: {
        "ip-range-start": [NONE, "The first of the consecutive addresses that the replicas get."],
        "host-netmask": ["32", "Their prefix length."],
        "host-interface": [NONE, "Their interface."],
        "add-host": ["true", "Lists the replicas in the container's `/etc/hosts`."],
        "control-port": ["3121", "The port of the connection to the primitive."],
      },
    },
    {
      places: ["resources.*.bundle.ports[]"],
      introduction: "An entry of `ports`:",
      keys: {
        id: [prose("generated"), "A name for the mapping."],
        port: [NONE, "The port on the host."],
        "internal-port": [prose("that of port"), "The port in the container."],
        range: [NONE, "A range of ports, instead of `port`."],
      },
    },
    {
      places: ["resources.*.bundle.storage[]"],
      introduction: "An entry of `storage`:",
      keys: {
        id: [prose("generated"), "A name for the mapping."],
        "source-dir": [NONE, "The directory on the host."],
        "source-dir-root": [
          NONE,
          "A directory on the host, with one subdirectory for each replica.",
        ],
        "target-dir": [NONE, "The directory in the container."],
        options: [NONE, "The mount options."],
      },
    },
  ],
};
