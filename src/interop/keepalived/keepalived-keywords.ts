import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import type { KeepalivedBlock } from "./keepalived-text.ts";

/** Remarks for keepalived.conf statements that have no equivalent setting. */

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/**
 * Keywords of a `vrrp_instance` that need no remark: they are imported, irrelevant or handled
 * automatically.
 */
const NOT_NEEDED = words(
  `state interface virtual_router_id priority advert_int authentication virtual_ipaddress
   virtual_ipaddress_excluded virtual_routes virtual_rules track_script track_interface track_process track_file
   unicast_src_ip unicast_peer mcast_src_ip nopreempt preempt preempt_delay notify_master notify_backup notify_fault notify
   notify_stop smtp_alert garp_master_delay garp_master_repeat garp_lower_prio_delay garp_lower_prio_repeat
   garp_interval gna_interval version dont_track_primary accept debug strict_mode skip_check_adv_addr
   native_ipv6 lower_prio_no_advert higher_prio_send_advert use_ipvlan group global_tracking
   unicast_ttl check_unicast_src garp_extra_if vmac_garp_intvl garp_master_refresh_repeat mcast_dst_ip
   garp_master_refresh
   no_virtual_ipaddress promote_secondaries linkbeat_use_polling v3_checksum_as_v2 old_unicast_checksum
   kernel_rx_buf_size down_timer_adverts owner_ignore_adverts unicast_fault_no_peer track_src_ip vmac_xmit_base
   use_vmac_addr notify_priority_changes sync_group_tracking_weight`,
);

const LVS_SYNC = "connections through a service survive a takeover without it";

const ADVICE: Readonly<Record<string, string>> = {
  use_vmac: "an address uses the MAC address of its host, which is announced to neighbours",
  lvs_sync_daemon_interface: LVS_SYNC,
  lvs_sync_daemon: LVS_SYNC,
  notify_master_rx_lower_pri:
    "the node that keeps an address after a split runs the script for MASTER once more",
  notify_deleted: "a resource that is removed from the definition runs the script for stop",
  no_accept: "hosts answer on the address; a rule of the firewall can drop what is sent to it",
  track_bfd: "use a ping check to test whether a neighbour is reachable",
  vrf: "name an interface of the VRF as `nic`",
};

const FIFO = "notify scripts with the name `any` get the same words as arguments";
const UNIT = "a drop-in of pacelined.service can do it: systemctl edit pacelined";

/** Advice for `global_defs`. The other keywords do not affect placement. */
const GLOBAL_ADVICE: Readonly<Record<string, string>> = {
  script_user: "checks and notify scripts run as root",
  notify_fifo: FIFO,
  notify_fifo_script: FIFO,
  vrrp_notify_fifo: FIFO,
  vrrp_notify_fifo_script: FIFO,
  lvs_sync_daemon: LVS_SYNC,
  vrrp_startup_delay: UNIT,
  vrrp_delay_after_boot: UNIT,
  startup_script: UNIT,
  shutdown_script: UNIT,
};

const HOST = "it belongs to the host's own network settings";

/** Advice for top-level blocks that are not imported. */
const ROOT_ADVICE: Readonly<Record<string, string | undefined>> = {
  ...{ static_ipaddress: HOST, static_routes: HOST, static_rules: HOST },
  bfd_instance: ADVICE["track_bfd"],
  interface_up_down_delays: "a lost link counts at once",
  SSL: "https checks cannot present a client certificate; use a command check",
  ...{ net_namespace: UNIT, net_namespace_ipvs: UNIT },
};

const ROOT = words(
  `global_defs vrrp_instance vrrp_sync_group vrrp_script vrrp_track_process vrrp_track_file track_file virtual_server
   virtual_server_group track_group garp_group linkbeat_interfaces instance use_pid_dir child_wait_time
   linkbeat_use_polling namespace_with_ipsets`,
);

const UNKNOWN = "keepalived has no block of that name, and ignores it: is it spelled right?";

export function remarkRoot(blocks: readonly KeepalivedBlock[], remarks: KeepalivedRemarks): void {
  for (const block of blocks) {
    const [word = ""] = block.words;
    if (!ROOT.has(word)) remarks.leaveOut(block, ROOT_ADVICE[word] ?? UNKNOWN);
  }
}

export function remarkGlobals(
  globals: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): void {
  for (const each of globals) {
    const advice = GLOBAL_ADVICE[each.words[0] ?? ""];
    if (advice !== undefined && each.words[1] !== "root") remarks.leaveOut(each, advice);
  }
}

/** Adds remarks for the unsupported keywords of a `vrrp_instance` or `vrrp_sync_group`. */
export function remarkInstance(
  inner: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): void {
  for (const each of inner) {
    const [word = ""] = each.words;
    if (!NOT_NEEDED.has(word)) {
      remarks.leaveOut(each, ADVICE[word] ?? "paceline has no counterpart");
    }
  }
}
