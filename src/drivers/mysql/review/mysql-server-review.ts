/* Checks the premises of the guarantee in every monitor, and restores those that it can. */

import { errorText } from "../../../core/error-text.ts";
import type { Millis } from "../../../core/units.ts";
import {
  agentMessage,
  joinMessages,
  type OptionalMessage,
} from "../../../model/agents/agent-message.ts";
import { blockedCommitsRemedy } from "../../../replication/member-changes.ts";
import type { Peer } from "../../../replication/replica-group.ts";
import type { ServerReview } from "../../../replication/replication-steps.ts";
import { announce } from "../../common/agent-notices.ts";
import { databaseName } from "../../common/database-addresses.ts";
import { holdsWithin } from "../../common/driver-attempts.ts";
import { connectionProblem } from "../accounts/peer-sessions.ts";
import { isConfirmingUser, maintainSharedAccount } from "../accounts/replication-accounts.ts";
import { serveCopies } from "../copies/backup-donor.ts";
import {
  POLL_MS,
  RECENT_MS,
  type ServerObserver,
  type StandbyFacts,
} from "../observation/mysql-server-observer.ts";
import { type PrimaryFacts, readSemiSync } from "../observation/primary-facts.ts";
import {
  canCommit,
  doCommitsWait,
  lastAllowed,
  makeCommitsWait,
} from "../primary/confirming-replicas.ts";
import { repeatAcknowledgement } from "../primary/lost-acknowledgements.ts";
import { admitWrites } from "../primary/primary-promotion.ts";
import { type Attachment, maintainStream } from "../replica/replica-stream.ts";
import { readSource } from "../replica/source-view.ts";
import { reviewAgentAccount } from "../server/agent-account-repair.ts";
import { applyParameters } from "../server/defined-parameters.ts";
import { noteFailure } from "../server/step-failures.ts";
import { errorNumber } from "../sql/mysql-sql-session.ts";
import {
  durableVariables,
  isInForce,
  replicaSide,
  standbyVariables,
} from "../sql/pinned-settings.ts";
import { reviewAccess } from "./client-access.ts";
import { reviewFiles, reviewSpace } from "./file-review.ts";
import { reviewUpgrade } from "./pending-upgrade.ts";
import {
  errantProblem,
  failureProblem,
  stepFailure,
  threadFailure,
} from "./replication-failures.ts";

const PROBE_PAUSE_MS: Millis = 5_000;
const UNREACHABLE_MS: Millis = 6_000;
const SLOW_WRITE_MS: Millis = 5_000;
/** How long the first monitor of a primary waits for a member, so that clients of the address are not refused. */
const FIRST_MEMBER_MS: Millis = 2_000;

export async function restoreSettings(server: ServerObserver): Promise<void> {
  const { host, dialect, standby, primary } = server;
  if (standby === undefined && primary === undefined) return;
  const confirms = Number(isConfirmingUser(standby?.status?.user ?? ""));
  const names = await server.enforce({
    ...durableVariables(dialect),
    ...(primary
      ? dialect.primaryVariables(primary.applied)
      : standbyVariables(dialect, server.launch.serverId)),
    [replicaSide(dialect)]: confirms,
  });
  if (primary && Array.isArray(lastAllowed(server)) && !doCommitsWait(server)) {
    await makeCommitsWait(server);
    names.push("the semi-synchronous settings");
  }
  // After a start, MySQL remembers its confirming account, but not the replica side.
  const wasConfirming = confirms === 1 && standby?.status?.receiver === "streaming";
  const foreign = names.filter((name) => name !== replicaSide(dialect) || wasConfirming);
  if (foreign.length > 0)
    announce(
      host,
      agentMessage(
        "SETTINGS_RESTORED",
        `restored ${foreign.join(", ")}, which somebody had changed`,
        "leave them to paceline",
      ),
    );
}

export async function reviewServer(
  server: ServerObserver,
  peers: readonly Peer[],
): Promise<ServerReview> {
  const { host, primary, standby } = server;
  try {
    const review = primary
      ? await reviewPrimary(server, primary, peers)
      : standby && (await reviewStandby(server, standby));
    if (review === undefined) return {};
    const accountProblem = await reviewAgentAccount(server);
    if (host.files.has("password")) await maintainSharedAccount(host, await server.session());
    const files = await reviewFiles(server);
    return {
      ...review,
      problem: joinMessages(
        accountProblem,
        review.problem ?? (await reviewAccess(server)),
        files.problem,
        await reviewOptions(server),
      ),
      warning: joinMessages(
        review.warning,
        files.warning,
        await applyParameters(server),
        await reviewUpgrade(server),
      ),
    };
  } catch (error) {
    return {
      problem: agentMessage(
        "SERVER_CHECK_FAILED",
        `the server cannot be checked: ${errorText(error)}`,
        `see ${server.launch.log}`,
      ),
      // A full `tmpdir` can be the cause, and MariaDB's error does not always name it.
      warning: reviewSpace(host),
    };
  }
}

function reviewOptions(server: ServerObserver): Promise<OptionalMessage> {
  const { host, resident, standby } = server;
  const node = host.recall<Attachment>("server-source")?.source.name;
  const variables = standby && resident.source.within(2 * RECENT_MS)?.variables;
  return resident.options.review(server, node && variables ? { node, variables } : undefined);
}

async function reviewPrimary(
  server: ServerObserver,
  facts: PrimaryFacts,
  peers: readonly Peer[],
): Promise<ServerReview> {
  const { host, resident } = server;
  const donorError = facts.locks.copy ? serveCopies(host, peers) : undefined;
  if (donorError)
    announce(
      host,
      agentMessage("COPY_NOT_SENT", `no copy can be sent: ${donorError}`, "set another copy-port"),
    );
  if (!host.files.has("server-open")) {
    if (!(await canConfirm(server))) {
      const problem = agentMessage(
        "COMMITS_WAIT",
        "writes are refused until a replica can confirm them",
        blockedCommitsRemedy(host.recall("has-peers") === true),
      );
      return { problem, isCause: host.files.has("without-replica") };
    }
    await admitWrites(server);
  }
  const tables = await resident.engines.describe(server);
  const writes = await reviewWrites(server, facts);
  const warning = joinMessages(
    writes.warning,
    resident.engines.error &&
      agentMessage(
        "SERVER_CHECK_FAILED",
        `the engines of the tables are not known: ${resident.engines.error}`,
        `see ${server.launch.log}`,
      ),
    tables &&
      agentMessage(
        "UNREPLICATED_DATA",
        `a failover or a new copy can lose rows of ${tables}`,
        "ALTER TABLE … ENGINE = InnoDB",
      ),
  );
  if (server.replicasWithoutImport.length > 0) {
    const problem = agentMessage(
      "UNLOGGED_IMPORT",
      "data was loaded without the binary log, as from a dump that sets gtid_purged, and a replica lacks it",
      `when the load has ended, run for each replica: paceline resource reinit ${databaseName(host)} NODE`,
    );
    return { problem, isCause: true, warning };
  }
  if (facts.foreignClients === 0 || lastAllowed(server) === "alone") return { ...writes, warning };
  const others = facts.readers.filter(({ user }) => !isConfirmingUser(user));
  const problem = agentMessage(
    "FOREIGN_REPLICA_CONFIRMS",
    `a replica that is not a member acknowledges commits, so no node could take over (binary log readers: ${others.map(({ user, host }) => `${user}@${host}`).join(", ")})`,
    "turn off semi-synchronous replication there, and reconnect it",
  );
  return { problem, isCause: true, warning };
}

async function canConfirm(server: ServerObserver): Promise<boolean> {
  const { files } = server.host;
  const confirmers = lastAllowed(server);
  if (confirmers === "alone") return true;
  if (!confirmers?.length) return false;
  const waitMs = files.has("server-awaited") ? 0 : FIRST_MEMBER_MS;
  files.remember("server-awaited");
  return await holdsWithin(waitMs, async () => {
    const { isOn, clients } = await readSemiSync(await server.session());
    return isOn && clients > 0;
  });
}

async function reviewWrites(server: ServerObserver, facts: PrimaryFacts): Promise<ServerReview> {
  const { host, dialect, variables } = server;
  const { probe } = server.resident;
  if (!facts.locks.probe) host.files.forget("server-probe");
  const isSlow = facts.locks.probe && host.files.hasLasted("server-probe", SLOW_WRITE_MS);
  const isLost = server.hasLostAcknowledgement(facts);
  if (isLost) await repeatAcknowledgement(server, facts).catch((error) => noteFailure(host, error));
  if (canCommit(server) && !facts.locks.probe && (probe.ageMs > PROBE_PAUSE_MS || isLost))
    await probe.write(server, 0);
  const see = `see SHOW PROCESSLIST and ${server.launch.log}`;
  if (
    !isInForce({ read_only: 0, [dialect.readOnlyDefault]: 0 }, variables) &&
    host.files.hasLasted("server-read-only", 1_500)
  )
    return {
      problem: agentMessage(
        "PRIMARY_READ_ONLY",
        "the primary has been made read-only",
        `SET GLOBAL read_only = 0, ${dialect.readOnlyDefault} = 0`,
      ),
    };
  if (probe.error !== undefined)
    return {
      problem: agentMessage("TEST_WRITE_FAILED", `a test write has failed: ${probe.error}`, see),
    };
  if (!isSlow) return {};
  return isLost && !facts.hasCommittingClients
    ? {
        warning: agentMessage(
          "ACKNOWLEDGEMENT_LOST",
          "a replica has the last test write, but its acknowledgement was lost",
          "the next commit ends this",
        ),
      }
    : {
        problem: agentMessage(
          "TEST_WRITE_SLOW",
          "a test write has not been confirmed for several seconds",
          see,
        ),
      };
}

async function reviewStandby(server: ServerObserver, facts: StandbyFacts): Promise<ServerReview> {
  const { host, dialect, resident } = server;
  const { status, applied, origin } = facts;
  const reinit = `paceline resource reinit ${databaseName(host)} ${host.settings.self}`;
  const attachment = host.role?.includes(" ")
    ? host.recall<Attachment>("server-source")
    : undefined;
  let failure = stepFailure(host);
  let unreachable: OptionalMessage;
  if (attachment !== undefined) {
    const options = { context: `${server.process} ${host.role}`, waitMs: POLL_MS };
    await resident.source.ask(host, attachment.source, options, (session) =>
      readSource(host, session),
    );
    const source =
      resident.source.error === undefined ? resident.source.within(2 * RECENT_MS) : undefined;
    // The stream outlives a wrong setting, but the next connection would fail.
    if (resident.source.error === undefined || status?.receiver !== "streaming")
      host.files.forget("server-unreachable");
    else if (host.files.hasLasted("server-unreachable", UNREACHABLE_MS))
      unreachable = connectionProblem(attachment.source, resident.source.error);
    if (source !== undefined) {
      host.files.remember(
        "server-errant",
        dialect.gtids.errantIn(applied, source.logged, source.origin).join(", "),
      );
      await maintainStream(server, attachment, status, source).catch((error: unknown) => {
        failure = { part: "agent", errno: errorNumber(error), text: errorText(error) };
      });
    }
  }
  const errant =
    host.files.recall("server-errant") ||
    (dialect.gtids.hasStandbyWrites(applied, origin) && `origin ${origin}`);
  const stopped = threadFailure(status);
  const problem =
    (stopped && (await failureProblem(server, stopped))) ||
    (status?.filter &&
      agentMessage(
        "REPLICATION_FILTERED",
        `${status.filter} keeps commits from this replica`,
        `remove the filter, and then: ${reinit}`,
      )) ||
    (errant && (await errantProblem(server, errant))) ||
    (failure && (await failureProblem(server, failure)));
  return { problem: problem || unreachable, isLastResort: Boolean(errant || status?.filter) };
}
