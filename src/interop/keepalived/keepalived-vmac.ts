import { isAddress } from "./keepalived-places.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { type KeepalivedBlock, linesOf, settingOf } from "./keepalived-text.ts";

const MAC = /^([\da-f]{1,2}:){5}[\da-f]{0,2}$/i;

/**
 * Converts `use_vmac [NAME] [MAC]`. Returns the MAC address, and the instance's directives with the
 * parent interface in place of keepalived's macvlan.
 */
export function readVirtualMac(
  inner: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): { readonly virtualMac?: string; readonly inner: readonly KeepalivedBlock[] } {
  const line = inner.findLast(({ words }) => words[0] === "use_vmac");
  if (line === undefined) return { inner };
  const parent = settingOf(inner, "interface");
  const id = Number(settingOf(inner, "virtual_router_id"));
  if (parent === undefined || !(id >= 1 && id <= 255)) {
    remarks.leaveOut(line, "it needs an interface and a virtual_router_id");
    return { inner };
  }
  const values = line.words.slice(1);
  const first = linesOf(inner, "virtual_ipaddress").find(({ words }) => isAddress(words[0] ?? ""));
  // RFC 5798, 7.3. keepalived completes an address of five bytes with the router id.
  const usual = `00:00:5e:00:${first?.words[0]?.includes(":") ? "02" : "01"}:`;
  const bytes = (values.find((each) => MAC.test(each)) ?? usual).toLowerCase().split(":");
  const virtualMac = bytes.map((each) => (each || id.toString(16)).padStart(2, "0")).join(":");
  const isName = (each: string) => !MAC.test(each) && !/^(name|netlink_notify_msg)$/.test(each);
  const name = values.find(isName) ?? `vrrp.${id}`;
  remarks.say(
    line,
    `is now virtual_mac: its interface is no longer named ${name}, and labels are left out; adapt firewall rules and scripts`,
  );
  const renamed = (block: KeepalivedBlock): KeepalivedBlock => ({
    ...block,
    words: block.words.map((word, at, all) =>
      word === name && all[at - 1] === "dev" ? parent : word,
    ),
    inner: block.inner.map(renamed),
  });
  return { virtualMac, inner: inner.map(renamed) };
}
