import { HOST_PROBE_PORT } from "../../io/transport/host-prober.ts";
import type { LinkTrial } from "../../io/transport/network-trial.ts";
import { openPortCommands } from "../../model/text/firewall-words.ts";

/** The result of testing one link to one peer. */
export interface CheckedLink {
  readonly node: string;
  readonly link: number;
  readonly address: string;
  readonly port: number;
  readonly trial: LinkTrial;
  /** Set if this host treats the peer's address as a local one. */
  readonly taken?: Pick<Finding, "message" | "hint"> | undefined;
  /** Whether any host has the address; undefined if unknown. */
  readonly isThere?: boolean | undefined;
}

/** Cluster facts needed to interpret a link test. */
export interface CheckSurroundings {
  readonly self: string;
  readonly maxDatagram: number;
  readonly keyFile: string;
}

/** A problem and its remedy. */
export interface Finding {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
  /** Absent if it is an error. */
  readonly severity?: "info";
}

/** Synchronised clocks differ by far less than this. */
const CLOCK_MS = 2_000;

/** The problems of a link, root cause first. Empty if the link works in both directions. */
export function findingsOf(checked: CheckedLink, around: CheckSurroundings): readonly Finding[] {
  const { trial, taken } = checked;
  // Any reply came from this host itself.
  if (taken !== undefined) return [{ code: "TAKEN_FOR_OWN", ...taken }];
  const { heard, isBack, isUnreadable } = trial.small;
  if (heard === undefined) {
    return [isUnreadable ? otherKey(checked, around) : silence(checked)];
  }
  const found = [...strangeName(checked, around), ...clock(checked, around)];
  if (!isBack) return [...found, ...noWayBack(checked, around)];
  return [...found, ...size(checked, around), ...group(checked, around), ...hostProbe(checked)];
}

function otherKey({ node }: CheckedLink, { self, keyFile }: CheckSurroundings): Finding {
  return {
    code: "KEY",
    message: `${node} has another key, or belongs to a cluster of another name`,
    hint: `copy ${keyFile} and cluster.yaml from ${self} to ${node}, or the other way round; the key with mode 0600`,
  };
}

function silence(checked: CheckedLink): Finding {
  const { node, address, port, trial, isThere } = checked;
  const pass = `on ${node}: ${openPortCommands(port)}`;
  switch (trial.small.error) {
    case "ECONNREFUSED":
      return {
        code: "NO_DAEMON",
        message: `${node} is up, but no daemon listens on UDP port ${port}`,
        hint: `on ${node}: systemctl start paceline, or before the first start: paceline node check, at the same time as here`,
      };
    case "EPERM":
      return {
        code: "REFUSED_HERE",
        message: `a firewall of this host rejects packets to UDP port ${port}`,
        hint: `allow it: nft list ruleset; ufw allow out ${port}/udp`,
      };
    case "EHOSTUNREACH":
      return {
        code: "PORT",
        message: `a firewall refuses UDP port ${port} of ${node}`,
        hint: pass,
      };
    case "EADDRNOTAVAIL":
      return {
        code: "OWN_ADDRESS",
        message: "no interface of this host has the address that the definition gives it",
        hint: "compare `ip -brief address` with `nodes` in cluster.yaml",
      };
  }
  if (isThere === false) {
    return {
      code: "NO_HOST",
      message: `no host answers at ${address}`,
      hint: `switch ${node} on, or correct its cable or its address under nodes: in cluster.yaml`,
    };
  }
  const message = `${isThere === true ? `${node} is up, but ` : ""}UDP port ${port} of ${address} is dropped without an answer`;
  return { code: "PORT", message, hint: pass };
}

function strangeName({ node, address, trial }: CheckedLink, { self }: CheckSurroundings) {
  const { heard } = trial.small;
  const found: Finding[] = [];
  if (heard !== undefined && heard.node !== node) {
    found.push({
      code: "NAME",
      message: `the daemon at ${address} has the name ${heard.node}, not ${node}`,
      hint: "correct the addresses under nodes: in cluster.yaml, or the host name (pacelined --node)",
    });
  }
  if (heard?.knows === false) {
    found.push({
      code: "UNKNOWN_HERE",
      message: `the definition on ${node} does not name ${self}`,
      hint: `on ${node}: paceline config apply, with a definition that names both`,
    });
  }
  return found;
}

function clock({ node, trial }: CheckedLink, { self }: CheckSurroundings): Finding[] {
  const offsetMs = trial.small.heard?.offsetMs ?? 0;
  if (Math.abs(offsetMs) < CLOCK_MS) return [];
  const seconds = Math.round(Math.abs(offsetMs) / 1000);
  return [
    {
      code: "CLOCK",
      message: `the clock of ${node} is ${seconds} s ${offsetMs > 0 ? "ahead of" : "behind"} that of ${self}`,
      hint: "synchronise both clocks: systemctl enable --now chrony, or systemd-timesyncd",
    },
  ];
}

function noWayBack({ node, port }: CheckedLink, { self }: CheckSurroundings): Finding[] {
  const message = `${self} is heard by ${node}, but packets from ${node} to UDP port ${port} of this host are dropped`;
  return [{ code: "PORT_HERE", message, hint: `here: ${openPortCommands(port)}` }];
}

function size({ node, trial }: CheckedLink, { maxDatagram }: CheckSurroundings): Finding[] {
  const { largest } = trial;
  if (largest === undefined) return [];
  return [
    {
      code: "SIZE",
      message: `datagrams of more than ${largest} bytes are dropped on the way to or from ${node} (max-datagram: ${maxDatagram})`,
      hint: `correct the path MTU, or write messaging: { max-datagram: ${largest} } in cluster.yaml`,
    },
  ];
}

function group({ node, trial }: CheckedLink, { self }: CheckSurroundings): Finding[] {
  if (trial.group === undefined || trial.group.isBack) return [];
  const way = trial.group.heard === undefined ? `${self} to ${node}` : `${node} to ${self}`;
  return [
    {
      code: "MULTICAST",
      message: `multicast does not pass from ${way}`,
      hint: "give the switch an IGMP querier, or write messaging: { transport: unicast } in cluster.yaml",
    },
  ];
}

function hostProbe({ node, trial }: CheckedLink): Finding[] {
  if (trial.answersHostProbe !== false) return [];
  return [
    {
      code: "HOST_PROBE",
      severity: "info",
      message: `UDP port ${HOST_PROBE_PORT} of ${node} or its ICMP reply is filtered, so a stalled daemon there is treated like a dead host`,
      hint: `allow ICMP "port unreachable", and on ${node}: ${openPortCommands(HOST_PROBE_PORT)}`,
    },
  ];
}
