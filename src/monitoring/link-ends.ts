/** The links on which one node receives from another. */
export interface HeardLinks {
  readonly from: string;
  readonly to: string;
  readonly links: readonly { readonly link: number; readonly up: boolean }[];
}

/** A node's end of a link. */
export interface LinkEnd {
  readonly link: number;
  readonly address: string;
  /** `unknown` if no peer's report covers the link. */
  readonly state: "up" | "down" | "unknown";
}

/**
 * Derives the state of each node's end of each link, since a fault usually affects one end. An end
 * is up if any traffic passes through it. A node that is silent on all links says nothing about the
 * ends of its peers. `places` has each node's addresses, one per link.
 */
export function linkEnds(
  places: ReadonlyMap<string, readonly string[]>,
  heard: readonly HeardLinks[],
): ReadonlyMap<string, readonly LinkEnd[]> {
  const isHeard = new Set(
    heard.flatMap(({ from, to, links }) => (links.some(({ up }) => up) ? [from, to] : [])),
  );
  const told = heard.filter(({ to }) => isHeard.has(to));
  return new Map(
    [...places].map(([node, addresses]) => {
      const isAway = !isHeard.has(node) && heard.some(({ to }) => to === node);
      const about = (isAway ? heard : told).filter(({ from, to }) => from === node || to === node);
      return [
        node,
        addresses.map((address, link) => ({ link, address, state: state(about, link) })),
      ];
    }),
  );
}

function state(about: readonly HeardLinks[], link: number): LinkEnd["state"] {
  const links = about.flatMap((each) => each.links.filter((known) => known.link === link));
  if (links.length === 0) return "unknown";
  return links.some(({ up }) => up) ? "up" : "down";
}
