import { BLOCKS, type Directives, ROOT } from "./keepalived-keywords.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import type { KeepalivedBlock } from "./keepalived-text.ts";

/** Reports every directive, at any depth, that is neither converted nor known to have no effect. */
export function accountFor(
  blocks: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
  directives: Directives = ROOT,
): void {
  const { converted, withoutEffect, advice = {}, otherwise } = directives;
  for (const block of blocks) {
    const [word = "", value, ...rest] = block.words;
    if (/^(script_)?user$/.test(word) && value === "root") continue;
    if (!converted.includes(word) && withoutEffect?.test(word) !== true) {
      remarks.leaveOut(block, Object.hasOwn(advice, word) ? advice[word]! : otherwise);
      continue;
    }
    for (const other of rest.filter((each) => converted.includes(each))) {
      remarks.leaveOut(block, "keepalived reads one directive per line", other);
    }
    // `track_file` is a definition at the top level, and a list elsewhere.
    const inner = BLOCKS.get(directives === ROOT && word === "track_file" ? `vrrp_${word}` : word);
    if (inner !== undefined) accountFor(block.inner, remarks, inner);
    else if (converted.includes(word)) accountForValues(block, remarks);
  }
}

const LISTS =
  /^(virtual_(ipaddress.*|routes|rules)|track_.*|unicast_peer|group|notification_email)$/;

function accountForValues(block: KeepalivedBlock, remarks: KeepalivedRemarks): void {
  const [word = "", value] = block.words;
  if (LISTS.test(word) && value !== undefined) {
    remarks.leaveOut(block, "the entries of a list belong in braces", `${word} ${value}`);
  }
  const isList = LISTS.test(word) || word === "virtual_server_group";
  for (const stray of isList ? block.inner.flatMap(({ inner }) => inner) : block.inner) {
    remarks.lose(stray, `it is inside ${word}; check the braces`);
  }
}
