/* A primary reports what the loss of its site would cost. */
import { siteOf } from "../model/definition/node-sites.ts";
import type { DatabaseInstance } from "./database-instance.ts";
import { nodeOf } from "./database-record.ts";
import { isInPhase } from "./replica-group.ts";
import { type Procedure, step } from "./replication-steps.ts";

export function* reportSiteProtection(db: DatabaseInstance): Procedure {
  const { group, record, settings, engine } = db;
  const { site } = db.own;
  const remote = group.peers.filter((each) => each.site !== site);
  if (remote.length === 0) return;
  const isProtected =
    record.mode === "sync" &&
    record.floor !== undefined &&
    record.members.length > 0 &&
    record.members.every((each) => siteOf(group.peers, nodeOf(each)) !== site);
  const followers = remote.filter((each) => isInPhase(group, each, "following"));
  const lag = isProtected
    ? 0
    : yield* step(
        "measureLag",
        followers.map(({ copy }) => copy),
      );
  db.report.replication += ` site-loss=${isProtected ? "safe" : "unsafe"}`;
  if (lag !== undefined) db.report.replication += ` site-loss-${engine.logUnit ?? "bytes"}=${lag}`;
  const isWanted = settings.durability === "sync" && settings.confirmAt !== "same-site";
  if (lag === undefined || (!isProtected && isWanted))
    db.warn(
      `no replica at another site ${lag === undefined ? "receives" : "confirms"} commits, so the loss of site ${site} would lose some${record.mode === "sync" ? ", and need --accept-loss" : ""} | bring a replica at another site back; see \`paceline status\``,
    );
}
