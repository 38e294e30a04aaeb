import { familyOf } from "../../forwarding/nft-names.ts";
import { strayFlowFilter } from "../../forwarding/stray-flows.ts";
import type { ForwardedService } from "../../model/network/forwarding.ts";
import { readToolLines } from "../process/kernel-tool.ts";

/**
 * Deletes the conntrack entries that lead to no server of their service. `services` returns the current state, which
 * may change meanwhile. Returns false if conntrack(8) is not installed.
 */
export async function deleteStrayFlows(
  services: () => readonly ForwardedService[],
  path: string | undefined,
): Promise<boolean> {
  for (const ip of new Set(services().map(({ address }) => familyOf(address)))) {
    const family = ["-f", ip === "ip" ? "ipv4" : "ipv6"];
    const filterOf = strayFlowFilter(services());
    const examples = new Map<string, string>();
    const take = (line: string): void => {
      const filter = filterOf(line);
      if (filter !== undefined) examples.set(filter, line);
    };
    if (!(await readToolLines("conntrack", ["-L", ...family], take, path))) return false;
    for (const [filter, line] of examples) {
      if (strayFlowFilter(services())(line) === undefined) continue;
      await readToolLines(
        "conntrack",
        ["-D", ...family, ...filter.split(" ")],
        () => undefined,
        path,
      );
    }
  }
  return true;
}
