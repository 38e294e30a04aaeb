/** The directives of each kind of block in a keepalived.conf, and how the import treats them. */
export interface Directives {
  /** These change the definition, or their converter reports them. */
  readonly converted: readonly string[];
  /** These tune VRRP or the keepalived processes, or ask for something that paceline always does. */
  readonly withoutEffect?: RegExp;
  /** Advice for directives that are left out. */
  readonly advice?: Readonly<Record<string, string>>;
  /** The reason for leaving out any other directive. */
  readonly otherwise: string;
}

const words = (text: string): readonly string[] => text.trim().split(/\s+/);
const anyOf = (patterns: string) => new RegExp(`^(${words(patterns).join("|")})$`);
const each = (names: string, advice: string) =>
  Object.fromEntries(words(names).map((name) => [name, advice]));

const NO_COUNTERPART = "paceline has no counterpart";
const NO_SETTING = "checks have no such setting";
const LVS_SYNC = "connections through a service survive a takeover without it";
const UNIT = "a drop-in of paceline.service can do it: systemctl edit paceline";
const BFD = "use a ping check to test whether a neighbour is reachable";
const ACCEPT = "hosts answer on the address; a rule of the firewall can drop what is sent to it";

export const ROOT: Directives = {
  converted: words(`global_defs vrrp_instance vrrp_sync_group vrrp_script vrrp_track_process
    vrrp_track_file track_file virtual_server virtual_server_group`),
  withoutEffect: anyOf(
    "garp_group linkbeat_.* instance use_pid_dir child_wait_time namespace_with_ipsets",
  ),
  advice: {
    ...each(
      "static_ipaddress static_routes static_rules track_group",
      "it belongs to the host's own network settings",
    ),
    ...each("net_namespace net_namespace_ipvs", UNIT),
    bfd_instance: BFD,
    interface_up_down_delays: "a lost link counts at once",
    SSL: "https checks cannot present a client certificate; use a command check",
  },
  otherwise: "keepalived has no block of that name, and ignores it: is it spelled right?",
};

const GLOBALS: Directives = {
  converted: words(`notification_email notification_email_from smtp_server smtp_alert
    smtp_alert_vrrp smtp_alert_checker vrrp_garp_master_refresh vrrp_strict`),
  withoutEffect: anyOf(`router_id lvs_id smtp_helo_name smtp_connect_timeout enable_script_security
    .*process_names? .*_priority(_delay)? .*_no_swap .*_cpu_affinity .*_rlimit_rt+ime .*_bufs.*
    vrrp_(garp|gna|mcast|vmac)_.* vrrp_min_garp vrrp_version vrrp_.*_adverts? vrrp_skip_check_adv_addr
    vrrp_check_unicast_src vrrp_ip(tables|sets) nftables.* lvs_flush.* dynamic_interfaces
    default_interface disable_local_igmp v3_checksum_as_v2 .*log_.* .*_script_timeout .*_dump_file
    no_checker_emails use_symlink_paths include_check random_seed json_version`),
  advice: {
    script_user: "checks and notify scripts run as root",
    lvs_sync_daemon: LVS_SYNC,
    ...each(
      "notify_fifo notify_fifo_script vrrp_notify_fifo vrrp_notify_fifo_script",
      "notify scripts with the name `any` get the same words as arguments",
    ),
    ...each("vrrp_startup_delay vrrp_delay_after_boot startup_script shutdown_script", UNIT),
  },
  otherwise: NO_COUNTERPART,
};

const TRACKING_AND_NOTIFY = `track_script track_interface track_process track_file notify
  notify_master notify_backup notify_fault notify_stop smtp_alert`;

const INSTANCE: Directives = {
  converted: words(`${TRACKING_AND_NOTIFY} state interface virtual_router_id priority
    virtual_ipaddress virtual_ipaddress_excluded virtual_routes virtual_rules unicast_src_ip
    unicast_peer mcast_src_ip nopreempt preempt preempt_delay strict_mode dont_track_primary
    garp_master_refresh use_vmac`),
  withoutEffect: anyOf(`advert_int authentication garp_.* gna_interval version accept debug
    skip_check_adv_addr native_ipv6 .*_adverts? unicast_ttl check_unicast_src vmac_garp_intvl
    mcast_dst_ip no_virtual_ipaddress promote_secondaries linkbeat_use_polling v3_checksum_as_v2
    old_unicast_checksum kernel_rx_buf_size unicast_fault_no_peer vmac_xmit_base`),
  advice: {
    ...each("lvs_sync_daemon_interface lvs_sync_daemon", LVS_SYNC),
    use_ipvlan: "the addresses are added to the interface itself; adapt rules that name the ipvlan",
    use_vmac_addr: "set virtual_mac for the addresses on other interfaces",
    notify_master_rx_lower_pri:
      "the node that keeps an address after a split runs the script for MASTER once more",
    notify_deleted: "a resource that is removed from the definition runs the script for stop",
    no_accept: ACCEPT,
    track_bfd: BFD,
    vrf: "name an interface of the VRF as `nic`",
  },
  otherwise: NO_COUNTERPART,
};

const TRACKED_FILE: Directives = {
  converted: words("file weight"),
  advice: { init_file: "paceline does not write the file; a missing file counts as 0" },
  otherwise: NO_SETTING,
};

const INHERITED = "virtualhost connect_timeout retry nb_get_retry delay_before_retry delay_loop";

export const SERVER_CHECKS = words(`HTTP_GET SSL_GET TCP_CHECK SMTP_CHECK DNS_CHECK MISC_CHECK
  PING_CHECK UDP_CHECK BFD_CHECK FILE_CHECK`);

const SERVICE: Directives = {
  converted: words(`${INHERITED} lvs_sched lb_algo lvs_method lb_kind persistence_timeout protocol
    quorum hysteresis sorry_server real_server weight`),
  withoutEffect: anyOf("nat_mask snmp_name smtp_alert warmup ha_suspend alpha omega ip_family"),
  advice: {
    ...each(
      "notify_up notify_down quorum_up quorum_down",
      "an alert with select: [attributes] reports changes of service-NAME, the number of working servers; a check that an address `requires` moves it",
    ),
    inhibit_on_failure: "the connections of a server end when it is down",
  },
  otherwise: "services have no such setting",
};

export const BODY_ADVICE = "`body: TEXT` in the check requires the response to contain that text";

function serverCheck(converted: string): Directives {
  return {
    converted: words(converted),
    withoutEffect: anyOf(
      "enable_sni warmup alpha log_all_failures http_protocol fast_recovery tls_compliant regex_stack",
    ),
    advice: {
      ...each("digest regex_no_match regex_options regex_min_offset regex_max_offset", BODY_ADVICE),
      ...each(
        "bindto bind_if bind_port fwmark",
        "checks use the node's normal routing; use a command check to change that",
      ),
      ...each("payload require_reply", "a ping check is used instead"),
      misc_dynamic: "a check can't set a weight",
      user: "checks run as root",
    },
    otherwise: NO_SETTING,
  };
}

const CONNECTION = `${INHERITED} connect_ip connect_port`;

/** The blocks that contain directives. All other blocks are lists of values. */
export const BLOCKS: ReadonlyMap<string, Directives> = new Map(
  Object.entries({
    global_defs: GLOBALS,
    vrrp_instance: INSTANCE,
    authentication: { converted: [], withoutEffect: anyOf("auth_.*"), otherwise: NO_COUNTERPART },
    vrrp_sync_group: {
      converted: words(`${TRACKING_AND_NOTIFY} group global_tracking sync_group_tracking_weight`),
      advice: { track_bfd: BFD },
      otherwise: NO_COUNTERPART,
    },
    vrrp_script: {
      converted: words("script interval timeout weight rise fall"),
      withoutEffect: anyOf("init_fail"),
      advice: { user: "checks run as root" },
      otherwise: NO_SETTING,
    },
    vrrp_track_process: { converted: words("process weight full_command"), otherwise: NO_SETTING },
    vrrp_track_file: TRACKED_FILE,
    virtual_server: SERVICE,
    real_server: {
      ...SERVICE,
      converted: [...words(`${INHERITED} weight lvs_method`), ...SERVER_CHECKS],
    },
    sorry_server: { converted: [], otherwise: "a sorry server has only an address" },
    ...Object.fromEntries(SERVER_CHECKS.map((name) => [name, serverCheck(CONNECTION)])),
    HTTP_GET: serverCheck(`${CONNECTION} url`),
    SSL_GET: serverCheck(`${CONNECTION} url sni_name`),
    SMTP_CHECK: serverCheck(`${CONNECTION} host helo_name`),
    DNS_CHECK: serverCheck(`${CONNECTION} type name`),
    MISC_CHECK: serverCheck(`${INHERITED} misc_path misc_timeout`),
    url: serverCheck("path status_code virtualhost regex"),
    host: serverCheck("connect_ip connect_port"),
  }),
);
