import type { ForwardingRemark } from "../network/forwarding.ts";

interface ForwardingText {
  readonly message: string;
  readonly hint: string;
}

export function forwardingWords(service: string, remark: ForwardingRemark): ForwardingText {
  const { detail = "" } = remark;
  const text = (message: string, hint: string) => ({
    message: `service ${service} ${message}`,
    hint,
  });
  switch (remark.code) {
    case "TAKES_TURNS":
      return text(
        "falls back to scheduler: round-robin, because nftables cannot count the connections of each server",
        "install ipvsadm where the kernel has IPVS (modprobe ip_vs), and use a mode other than masquerade; or choose another scheduler",
      );
    case "NEEDS_IPVS":
      return text(
        "is not forwarded: mode tunnel needs IPVS",
        "install ipvsadm where the kernel has IPVS (modprobe ip_vs), or choose another mode",
      );
    case "NO_NFTABLES":
      return text("is not forwarded: the program nft is missing", "install the package nftables");
    case "NO_CONNTRACK":
      return text(
        "cannot move UDP clients away from a failed server while they keep sending from the same port",
        "install the package conntrack",
      );
    case "NOT_TAKEN_UP":
      return text(
        "loses its connections when its address moves: the kernel of this node does not accept established ones",
        "sysctl -w net.netfilter.nf_conntrack_tcp_loose=1",
      );
    case "SETTING_REFUSED":
      return text(
        `may not be forwarded: ${detail} can't be written`,
        "if this node is a container, write this setting on its host",
      );
    case "FIREWALL":
      return text(
        `is not forwarded${remark.isFatal ? "" : " to some servers"}: the firewall discards its packets (${detail})`,
        `allow them, also in the firewall's saved configuration: ${remark.remedy}`,
      );
    case "REFUSED":
      return text(
        `is not forwarded correctly: the kernel did not accept the rules: ${detail}`,
        "check that the kernel supports them: nft list ruleset; lsmod",
      );
  }
}
