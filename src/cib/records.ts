import { reportAttribute } from "../model/agents/agent-report.ts";
import { STARTED_AT_BOOT } from "../model/agents/boot-services.ts";
import { BLOCK_PREFIX } from "../model/agents/stop-block.ts";
import * as codec from "./record-codecs.ts";
import { family, row } from "./record-row.ts";

/**
 * The state that paceline keeps in attributes. Each row gives the scope, the name, the codec and the traits
 * (`record-row.ts`). Other releases read the same attributes, so a name and its format never change.
 *
 * A release that lacks a row treats the record as `attribute-traits.ts` describes. Choose a new name accordingly.
 */
// biome-ignore format: one line per row
export const RECORDS = {
  /** Per name: a line of text that an agent stores through consensus. It may contain a password's digest. */
  agent: family("cluster", "paceline-record-", codec.TEXT, "reserved", "requested"),
  /** The agent record of a DRBD resource, by DRBD's name for it, so that no edit separates it from the data. */
  drbdCopies: family("cluster", "paceline-record-#drbd-", codec.TEXT, "replans", "reserved", "requested"),
  /** Per agent record that an absent node may have changed: the id of the first such takeover. */
  outdated: family("cluster", "#fencing-outdated-", codec.TEXT),
  /** The keys of the configurations that have run, oldest first. */
  haveRun: row("cluster", "#fencing-have-run", codec.KEYS, "reserved"),
  /** The blocked instances of all nodes. */
  blocks: row("cluster", "#fencing-blocks", codec.BLOCKS, "reserved"),
  /** The site in which each primitive last ran. A node's history is lost with it, and it may have been the DC. */
  lastSites: row("cluster", "#last-sites", codec.SITES),
  /** Per protocol level: the nodes that support it. */
  level: family("cluster", "#fencing-level-", codec.WORDS),
  /** Per drill: when it last began, in seconds. */
  drillBegun: family("cluster", "drill-begun-", codec.NUMBER, "replans", "requested"),

  /** The incarnation and the report with which the node was last admitted. */
  admitted: row("node", "#fencing-admitted", codec.REPORT_ID),
  /** The node's boot, and the first incarnation that was a member in that boot. */
  joinedIn: row("node", "#fencing-joined-in", codec.JOINED_IN),
  /** The node has become a witness, and may still run resources. */
  draining: row("node", "#fencing-draining", codec.flag("1")),
  /** The resources that the node's guardian may leave running. */
  kept: row("node", "#fencing-kept", codec.KEPT),
  /** The resources that stay active if the node leaves when there is no quorum to record that. */
  leftActive: row("node", "#left-active", codec.LEFT_ACTIVE, "replans", "rules", "alerts"),
  /** The grace period that the node is known to have in force. */
  gracePeriod: row("node", "#grace-period", codec.GRACE_MS),
  /** The priority and the number of the node's exclusive resources that are not quick. */
  share: row("node", "#fencing-share", codec.SHARE),
  /** On the first node of a pair by name: which of the two fences first in a split. */
  fencingOrder: row("node", "#fencing-order", codec.FENCING_ORDER),
  /** The committed copy of `ownWatchdog`. */
  watchdog: row("node", "#watchdog", codec.NUMBER, "replans", "rules", "alerts"),
  /** Per topology level: the incarnation and the definition for which its devices have reported "on". */
  powerOn: family("node", "#power-on-", codec.POWER_ON),
  /** Per device: how long it took to switch the node off. */
  offTimes: family("node", "#power-off-ms-", codec.OFF_TIMES),
  /** Per device: it has reported "off" while the node ran. */
  distrusted: family("node", "#power-distrusted-", codec.flag("true")),
  /** The id of the last fencing after which the node was switched on again. */
  powerRestored: row("node", "#power-restored", codec.TEXT),
  /** The last time that the node ran resources while it was recorded as off. */
  overlap: row("node", "#fencing-overlap", codec.OVERLAP),
  /** The node's last unfencing, with the facts that it depends on. */
  unfenced: row("node", "#unfenced", codec.UNFENCING, "replans", "rules", "alerts"),
  /** Per state that the node has set aside: the committed copy of its notice, until an operator acknowledges it. */
  setAside: family("node", "#fencing-set-aside-", codec.OPEN_NOTICES),

  /** No DC has collected the node's status since its daemon started or it became idle. */
  unadmitted: row("transient", "#fencing-unadmitted", codec.flag("true"), "replans", "rules"),
  /** The serial of the node's last report from outside the view. */
  reportSerial: row("transient", "#fencing-report", codec.NUMBER, "replans", "rules"),
  /** Set by the acting coordinator: the outcome of its probes and stops on an unadmitted node. */
  probed: row("transient", "#fencing-probed", codec.PROBED, "replans", "rules"),
  /** The reports that the node has heard from nodes outside the view. */
  sightings: row("transient", "#fencing-outside", codec.SIGHTINGS, "replans", "rules"),
  /** The serial of the `kept` record that the node's guardian has. */
  keptKnown: row("transient", "#fencing-kept-known", codec.TEXT, "replans", "rules"),
  /** The node has no quorum, and its grace period is over. */
  graceOver: row("transient", "#grace-over", codec.flag("true"), "replans", "rules"),
  /** The node's boot id, if fencing is enabled. */
  bootId: row("transient", "#fencing-boot-id", codec.TEXT, "replans", "rules"),
  /** The node's boot id, if nodes must be unfenced. */
  unfencingBootId: row("transient", "#boot", codec.TEXT, "replans", "rules", "alerts"),
  /** The timeout of the node's watchdog in milliseconds; 0 if none is armed. */
  ownWatchdog: row("transient", "#watchdog", codec.NUMBER, "replans", "rules", "alerts"),
  /** The path of a watchdog device that another program holds. */
  watchdogBusy: row("transient", "#fencing-watchdog-busy", codec.TEXT, "replans", "rules"),
  /** The tie-breaker does not answer the node. */
  tieBreakerFails: row("transient", reportAttribute("peer", "#tie-breaker-fails"), codec.flag("true")),
  /** The notices of the states that the node has set aside. */
  ownSetAside: row("transient", "#fencing-set-aside", codec.NOTICES, "replans", "rules"),
  /** Why the node has been unable to write its state for some time. */
  diskTrouble: row("transient", "#disk-trouble", codec.TEXT, "replans", "rules", "alerts"),
  /** The addresses that the node takes from its own file, and not from the definition. */
  movedAddresses: row("transient", "#offline-addresses", codec.WORDS, "replans", "rules", "alerts"),
  /** Per setting: the value that the daemon uses, if the definition has another. */
  offlineSetting: family("transient", "#offline-", codec.TEXT, "replans", "rules", "alerts"),
  /** The managed units that the host also starts at boot. The planner reads it. */
  startedAtBoot: row("transient", STARTED_AT_BOOT, codec.BOOT_UNITS, "replans", "rules", "alerts"),
  /** Per instance that the node has blocked. The LRM writes it. */
  ownBlock: family("transient", BLOCK_PREFIX, codec.STOP_BLOCK, "replans", "rules", "alerts"),
  /** Per resource, on the node of its last retry. With a value of another form, it is an operator's attribute. */
  retry: family("transient", "retry-", codec.RETRY, "replans", "rules", "alerts", "requested"),
  /** Per alert: why the node cannot deliver it. An alert about that would fail in turn, without end. */
  alertTrouble: family("transient", "#alert-", codec.TEXT, "replans", "rules"),
} as const;
