import { MessagingNet, type NetOptions } from "./messaging-net.ts";

export const NODES = [..."abcdefghijkl"];
export const INTERVAL_MS = 100;

export function calmNet(options: Partial<NetOptions> = {}): MessagingNet {
  return new MessagingNet({ nodes: NODES, hasSentries: true, ...options }).startAll().run(3_030);
}

export function losses(net: MessagingNet): string[] {
  return net
    .told("peer-down")
    .map(({ observer, node }) => `${observer}${node}`)
    .sort();
}
