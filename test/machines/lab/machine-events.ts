import { expect, test } from "vitest";
import type { Guest } from "./guest.ts";
import type { GuestPair } from "./guest-pair.ts";
import { eventually } from "./machine-lab.ts";

/** Something that happens to a node of a healthy pair, and its repair. */
export type MachineEvent = (pair: GuestPair, node: Guest, peer: Guest) => Promise<void>;

export const PLANNED_WORK = {
  standby: async (pair, node, peer) => {
    await pair.paceline(peer, `node standby ${node.name}`);
    await pair.serves(peer);
    await eventually(async () => {
      expect((await pair.status(peer)).resources.flatMap(({ nodes }) => nodes)).not.toContain(
        node.name,
      );
    });
    await pair.paceline(peer, `node online ${node.name}`);
  },
  reboot: async (_, node) => {
    const { boots } = node;
    await node.sh("systemctl reboot --no-block");
    await eventually(() => expect(node.boots).toBe(boots + 1));
  },
  poweroff: async (pair, node, peer) => {
    await shutDown(node);
    await pair.serves(peer);
    node.powerOn();
  },
} satisfies Record<string, MachineEvent>;

export const FAULTS = {
  "a power cut": async (pair, node, peer) => {
    node.cutPower();
    await takesOver(pair, peer);
    node.powerOn();
  },
  "a power cut of both nodes": async ({ nodes }) => {
    for (const node of nodes) node.cutPower();
    for (const node of nodes) node.powerOn();
  },
  "a pause": async (pair, node, peer) => {
    node.pause();
    await takesOver(pair, peer);
    node.resume();
    node.powerOn();
  },
  "a boot into a lasting split": async (pair, node, peer) => {
    node.cutPower();
    pair.setSplit(true);
    await takesOver(pair, peer);
    node.powerOn();
    // A node that wrongly acts alone does so 20 s after its start.
    const first = await eventually(() => pair.status(node));
    const last = await eventually(async () => {
      const status = await pair.status(node);
      expect(status.at).toBeGreaterThan(first.at + 25_000);
      return status;
    });
    if (last.quorum.policy !== "ignore") {
      expect(last.resources.flatMap(({ nodes }) => nodes)).not.toContain(node.name);
    }
    await pair.serves(peer);
    pair.setSplit(false);
  },
} satisfies Record<string, MachineEvent>;

/** A pause that outlasts the watchdog's timeout. The node resets itself when it resumes, and status reports the overlap. */
export const pauseUntilReset: MachineEvent = async (pair, node, peer) => {
  const { resets } = node;
  await FAULTS["a pause"](pair, node, peer);
  await eventually(() => expect(node.resets).toBe(resets + 1));
  await pair.reports(peer, /resource cleanup --node/);
  await pair.paceline(peer, `resource cleanup --node ${node.name}`);
};

export async function shutDown(node: Guest): Promise<void> {
  await node.sh("systemctl poweroff --no-block");
  await eventually(() => expect(node.isOn).toBe(false));
}

/** Waits until the survivor counts its peer as off, and serves the client. */
export async function takesOver(pair: GuestPair, survivor: Guest): Promise<void> {
  await eventually(async () => {
    expect((await pair.status(survivor)).nodes.map(({ state }) => state)).toContain("offline");
  });
  await pair.serves(survivor);
}

/** Runs an event and waits for the recovery. The peer is never fenced or reset, and in planned work neither node is. */
export async function survive(pair: GuestPair, event: MachineEvent, node: Guest): Promise<void> {
  const peer = pair.peerOf(node);
  const spared = Object.values<MachineEvent>(PLANNED_WORK).includes(event) ? pair.nodes : [peer];
  const harm = async () => {
    const { history } = (await eventually(() => pair.status(peer))).fencing;
    return spared.map(({ name, resets }) => ({
      name,
      resets,
      lastFencing: history.find(({ target, action }) => target === name && action !== "on")?.id,
    }));
  };
  const before = await harm();
  await event(pair, node, peer);
  await pair.healthy();
  expect(await harm()).toEqual(before);
}

/** Defines a test for each event on the active node. */
export function testEvents(
  pair: GuestPair,
  replaced: Partial<Record<keyof typeof FAULTS, MachineEvent>> = {},
): void {
  test.each(Object.entries({ ...PLANNED_WORK, ...FAULTS, ...replaced }))(
    "survives %s",
    async (_, event) => {
      await survive(pair, event, pair.active);
    },
  );
}
