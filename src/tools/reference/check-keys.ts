import type { EntrySection } from "./entry-section.ts";
import { NONE, prose, REQUIRED, usually } from "./key-default.ts";

export const CHECKS: EntrySection = {
  title: "Checks",
  tables: [
    {
      places: ["checks.*"],
      introduction:
        "An entry of [`checks`](placement.md#checks-that-move-a-resource) has exactly one of the first seven keys. It runs on every node, and sets a node attribute.",
      keys: {
        ping: [NONE, "Addresses that must answer a ping."],
        tcp: [NONE, "Addresses with ports that must accept a connection."],
        http: [NONE, "URLs that must answer."],
        command: [NONE, "A shell command that must exit with 0."],
        disk: [NONE, "A path whose file system must be writable and have free space."],
        memory: [NONE, "The memory that must be available, as a size or a percentage."],
        load: [NONE, "The highest load average per processor."],
        free: ["5%", "For `disk`: the free space, as a size or a percentage."],
        mounted: ["false", "For `disk`: the path must be a mount point."],
        interval: ["5s", "The time between runs."],
        timeout: [
          usually("2s", "the interval if that is shorter"),
          "The time after which a run fails.",
        ],
        rise: ["2", "The consecutive successes after which the check passes."],
        fall: ["3", "The consecutive failures after which it fails."],
        attribute: [prose("the check's name"), "The node attribute that it sets."],
        weight: ["1", "The attribute's value for each target that answers."],
      },
    },
  ],
};

export const SERVICES: EntrySection = {
  title: "Services",
  tables: [
    {
      places: ["services.*"],
      introduction: "An entry of [`services`](services.md):",
      keys: {
        listen: [REQUIRED, "The address and port, with `/udp` appended for UDP."],
        protocol: [usually("tcp", "udp if listen ends with /udp"), "`tcp` or `udp`."],
        servers: [REQUIRED, "The servers by name, or a list of addresses."],
        check: [
          usually("tcp", "ping for UDP"),
          "The check of the servers that have none of their own, or `none`.",
        ],
        mode: ["masquerade", "The forwarding mode: `masquerade`, `nat`, `direct` or `tunnel`."],
        scheduler: ["random", "`random`, `round-robin`, `source-hash` or `least-connections`."],
        persistence: [NONE, "How long a client stays with its server."],
        "slow-start": ["0s", "The time in which a recovered server ramps up to its share."],
        quorum: ["1", "The number of working servers that the service needs."],
        "below-quorum": [
          "move",
          "`move` takes the address to a node that reaches enough servers. `withdraw` also removes it if there is none.",
        ],
        sorry: [NONE, "A fallback server for the time below the quorum."],
      },
    },
    {
      places: ["services.*.quorum"],
      introduction: "`quorum` can require a total weight instead:",
      keys: {
        weight: [REQUIRED, "The total weight of the working servers."],
        hysteresis: [
          "0",
          "The service fails below `weight` minus this, and recovers at `weight` plus this.",
        ],
      },
    },
    {
      places: ["services.*.servers.*"],
      introduction: "A server is an address, or has these keys:",
      keys: {
        address: [REQUIRED, "Its address. The port defaults to that of the service."],
        weight: ["1", "Its share of the new connections, from 0 to 1000."],
        check: [prose("that of the service"), "Its own check."],
      },
    },
    {
      places: ["services.*.check", "services.*.servers.*.check"],
      introduction:
        "The `check` of a service or server has at most one of the first seven keys. Without any, it is `tcp`, even for a UDP service:",
      keys: {
        tcp: [NONE, "Connects to the port. It takes no value."],
        http: [NONE, "The path to request; `/` if it has no value."],
        https: [NONE, "The same, over TLS."],
        dns: [NONE, "The name to look up."],
        smtp: [NONE, "The name to send in the greeting; `localhost` if it has no value."],
        ping: [NONE, "Pings the server. It takes no value."],
        command: [NONE, "A shell command that must exit with 0."],
        port: [prose("the server's"), "The port to check."],
        interval: ["2s", "The time between checks."],
        retry: [prose("the interval"), "The time until the next check after a failed one."],
        timeout: [
          usually("2s", "the interval if that is shorter"),
          "The time after which a check fails.",
        ],
        rise: ["2", "The consecutive successes after which the server is up."],
        fall: ["3", "The consecutive failures after which it is down."],
        host: [NONE, "For HTTP: the `Host` header."],
        sni: [prose("the value of host"), "For HTTPS: the server name in the handshake."],
        status: ["200-399", "For HTTP: the status codes that pass."],
        body: [NONE, "For HTTP: text that the response must contain."],
        credentials: [NONE, "For HTTP: `USER:PASSWORD` for basic authentication."],
        type: ["A", "For DNS: the type of the record."],
      },
    },
  ],
};
