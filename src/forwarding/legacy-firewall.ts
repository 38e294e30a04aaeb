import type { ListedTable } from "./nft-listing.ts";
import type { Family } from "./nft-names.ts";
import type { NftChain } from "./nft-table.ts";

/** Converts the output of `iptables-legacy -S` to the notation of nft. Unknown options stay, and make a match uncertain. */
export function readLegacyTable(listing: string, family: Family): ListedTable {
  const chains = new Map<string, NftChain & { rules: string[] }>();
  for (const [, verb, chain = "", rest = ""] of listing.matchAll(/^-([PNA]) (\S+) ?(.*)$/gm)) {
    const hook = `type filter hook ${chain} priority 0; policy ${rest};`.toLowerCase();
    if (verb === "A") chains.get(chain)?.rules.push(converted(rest, family));
    else chains.set(chain, { ...(verb === "P" && { hook }), rules: [] });
  }
  return { chains, sets: new Map(), isDormant: false };
}

function converted(rule: string, family: Family): string {
  const selectors: Readonly<Record<string, string>> = {
    ...{ "-i": "iifname", "-o": "oifname", "-s": `${family} saddr`, "-d": `${family} daddr` },
    ...{ "-p": "meta l4proto", "--sport": "th sport", "--dport": "th dport" },
    ...{ "--state": "ct state", "--ctstate": "ct state" },
  };
  return rule
    .replace(/--comment (?:"(?:\\.|[^"\\])*"|\S+) |-m (?:comment|tcp|udp|state|conntrack) /g, "")
    .replace(/-j (?:LOG|NFLOG|TCPMSS)\b.*/, "")
    .replace(/-j (ACCEPT|DROP|REJECT|RETURN)(?: .*)?$/, (_, verdict: string) =>
      verdict.toLowerCase(),
    )
    .replace(
      /(?<!\S)(! )?(-\S+) (\S+)/g,
      (all, not: string | undefined, option: string, value: string) => {
        if (option === "-j" || option === "-g")
          return `${option === "-j" ? "jump" : "goto"} ${value}`;
        const selector = selectors[option];
        if (selector === undefined || value.includes("NAT")) return all;
        const pattern = selector === "ct state" ? value.toLowerCase() : value.replace(/\+$/, "*");
        return `${selector} ${not ? "!= " : ""}${pattern}`;
      },
    );
}
