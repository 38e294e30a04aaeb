import { execFileSync } from "node:child_process";
import type { Lab } from "../../src/tools/lab/lab.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";

/**
 * Frames of the first node do not reach the second; the other way is another matter. With `percent`
 * only so many of a hundred are lost.
 */
export type Cut = readonly [from: LabNode, to: LabNode, percent?: number];

/** Whether nftables can filter what a bridge forwards on this machine. */
export function canFilterBridges(): boolean {
  try {
    execFileSync("nft", ["-c", "-f", "-"], {
      input: ruleset([]),
      stdio: ["pipe", "ignore", "ignore"],
    });
    return true;
  } catch {
    return false;
  }
}

/** Cuts nodes off from one another at the switch of the lab: in one transaction, direction by direction. */
export function setCuts(lab: Lab, cuts: readonly Cut[]): void {
  const rules = cuts.map(
    ([from, to, percent = 100]) =>
      `iifname "p${from.index}l0" oifname "p${to.index}l0" ${luck(percent)}drop`,
  );
  execFileSync("ip", ["netns", "exec", lab.switchNamespace, "nft", "-f", "-"], {
    input: ruleset(rules),
    stdio: ["pipe", "ignore", "pipe"],
  });
}

/** Drops the UDP datagrams of exactly these nodes to a port, whatever else is cut. */
export function blockPort(lab: Lab, port: string, nodes: readonly LabNode[]): void {
  const rules = nodes.map(({ index }) => `iifname "p${index}l0" udp dport ${port} drop`);
  execFileSync("ip", ["netns", "exec", lab.switchNamespace, "nft", "-f", "-"], {
    input: ruleset(rules, `port${port}`),
    stdio: ["pipe", "ignore", "pipe"],
  });
}

/** Cuts both directions between all groups. */
export function apart(groups: readonly (readonly LabNode[])[]): Cut[] {
  return groups.flatMap((group, i) =>
    groups.flatMap((other, j) =>
      i === j ? [] : group.flatMap((from) => other.map((to) => [from, to] as const)),
    ),
  );
}

/** Drops frames in both directions between a node and all others. */
export function lossy(node: LabNode, nodes: readonly LabNode[], percent: number): Cut[] {
  return nodes
    .filter((other) => other !== node)
    .flatMap((other) => [[node, other, percent] as const, [other, node, percent] as const]);
}

/** The switch forgets who wants a multicast group, as one that snoops does where nobody queries. */
export function forgetGroup(lab: Lab, group: string): void {
  dropAtSwitch(lab, `ip daddr ${group}`);
}

/** The switch drops what nftables matches by these words, and nothing else. */
export function dropAtSwitch(lab: Lab, ...matches: string[]): void {
  execFileSync("ip", ["netns", "exec", lab.switchNamespace, "nft", "-f", "-"], {
    input: ruleset(matches.map((match) => `${match} drop`)),
    stdio: ["pipe", "ignore", "pipe"],
  });
}

function luck(percent: number): string {
  return percent >= 100 ? "" : `numgen random mod 100 < ${percent} `;
}

function ruleset(rules: readonly string[], table = "drill"): string {
  const lines = rules.map((rule) => `    ${rule}\n`).join("");
  return `table bridge ${table}
delete table bridge ${table}
table bridge ${table} {
  chain forward {
    type filter hook forward priority 0; policy accept;
${lines}  }
}
`;
}
