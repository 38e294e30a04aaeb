/*
 * Chooses the advice for a replica whose replication has failed. The error's number decides, because its text follows
 * `lc_messages`. A new copy is advised only if the error shows that this copy is wrong.
 */
import { type AgentMessage, agentMessage } from "../../../model/agents/agent-message.ts";
import type { Reason } from "../../../model/agents/reasons/reasons.ts";
import { databaseName } from "../../common/database-addresses.ts";
import { isOutOfConnections } from "../accounts/peer-sessions.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import type { ServerObserver } from "../observation/mysql-server-observer.ts";
import type { ReplicaStatus } from "../replica/replica-status.ts";
import { CANNOT_SEND } from "../replica/replica-stream.ts";

export interface Failure {
  /** `agent` stands for a statement with which the agent connects the replica. */
  readonly part: "applier" | "receiver" | "agent";
  /** 0 if the failure has no number. */
  readonly errno: number;
  readonly text: string;
}

export interface AdviceFacts {
  readonly reinit: string;
  readonly log: string;
  /** How an operator starts the applier again. */
  readonly startApplier: string;
  /** The tables that lose their rows in a restart or a copy; empty if there are none, undefined if that is unknown. */
  readonly volatileTables: string | undefined;
}

/** A row is missing, or already exists. */
const OTHER_ROWS = [1032, 1062, 1451, 1452, 1586];
/** A schema, table, column, index, routine, trigger or account is missing, exists, or has another type. */
const OTHER_OBJECTS = [
  1007, 1008, 1049, 1050, 1051, 1054, 1060, 1061, 1091, 1146, 1304, 1305, 1359, 1360, 1396, 1677,
  13_146,
];
/** The GTIDs are out of order, the primary has logged a gap, or an index, the relay log or the position in it is damaged. */
const OTHER_HISTORY = [1590, 1594, 1712, 1872, 1950, 13_119, 13_121, 13_124];

/** The causes that leave the copy intact. */
const OBSTACLES: readonly (readonly [errors: readonly number[], Reason, remedy: string])[] = [
  [
    [3, 1021, 1026, 1114, 1595, 13_122],
    "REPLICA_LACKS_SPACE",
    "free space on this node's volumes, including tmpdir",
  ],
  [[1205, 1213], "REPLICA_BLOCKED", "end the sessions that hold locks on this replica"],
  [[1037, 1038, 1041], "REPLICA_LIMIT_REACHED", "free memory on this node"],
  [
    [1153],
    "REPLICA_LIMIT_REACHED",
    "raise slave_max_allowed_packet (replica_max_allowed_packet in MySQL)",
  ],
  [
    [1197, 1705],
    "REPLICA_LIMIT_REACHED",
    "raise max_binlog_cache_size and max_binlog_stmt_cache_size",
  ],
  [[1969], "REPLICA_LIMIT_REACHED", "set slave_max_statement_time to 0"],
  [[1286, 1524], "REPLICA_LACKS_PLUGIN", "install the primary's plugins on this node"],
  [[3185], "REPLICA_LACKS_PLUGIN", "configure a keyring on this node"],
];

export function adviseOn({ part, errno, text }: Failure, facts: AdviceFacts): AgentMessage {
  const { reinit, log, volatileTables } = facts;
  const failed = `replication has failed: ${text.slice(0, 400)}`;
  const resume =
    part === "applier" ? `then ${facts.startApplier}` : "the replica then connects by itself";
  if (isOutOfConnections(errno))
    return agentMessage(
      "SOURCE_OUT_OF_CONNECTIONS",
      failed,
      `end idle sessions, or raise max_connections in \`parameters\`; ${resume}`,
    );
  const obstacle = OBSTACLES.find(([errors]) => errors.includes(errno));
  if (obstacle !== undefined) return agentMessage(obstacle[1], failed, `${obstacle[2]}; ${resume}`);
  const isWrong = [...OTHER_ROWS, ...OTHER_OBJECTS, ...OTHER_HISTORY].includes(errno);
  const mayBeVolatile = [...OTHER_ROWS, 1950].includes(errno);
  if (part !== "applier" || !isWrong || (mayBeVolatile && volatileTables === undefined))
    return agentMessage(
      "REPLICATION_FAILED",
      failed,
      `see ${log}, and remove the cause; ${resume}`,
    );
  if (mayBeVolatile && volatileTables) return volatileProblem(failed, volatileTables, reinit);
  return agentMessage(
    "REPLICA_DIFFERS",
    failed,
    `this copy differs from the primary's; for a new one: ${reinit}`,
  );
}

function volatileProblem(symptom: string, tables: string, reinit: string): AgentMessage {
  return agentMessage(
    "VOLATILE_TABLES",
    `a restart or a new copy empties ${tables} on a replica, and ${symptom}`,
    `a new copy alone does not help; first run ALTER TABLE … ENGINE = InnoDB for them on the primary, and then: ${reinit}`,
  );
}

async function factsOf(server: ServerObserver): Promise<AdviceFacts> {
  const { host, resident, launch, dialect } = server;
  const { self } = host.settings;
  // MariaDB's parallel workers would inherit tx_read_only, unless the agent starts them.
  const [{ workers = "0" } = {}] =
    dialect.name === "MariaDB"
      ? await server.sql("SELECT @@slave_parallel_threads AS workers")
      : [];
  return {
    startApplier:
      workers === "0"
        ? "run START REPLICA SQL_THREAD on this replica"
        : `restart this replica: paceline node standby ${self} --wait && paceline node online ${self}`,
    reinit: `paceline resource reinit ${databaseName(host)} ${self}`,
    log: launch.log,
    volatileTables: await resident.engines.describeVolatile(server),
  };
}

/** The failure of one of the server's threads. A source that cannot send its log leads to a new copy without advice. */
export function threadFailure(status: ReplicaStatus | undefined): Failure | undefined {
  if (status === undefined) return undefined;
  const { applierErrno, applierError, receiver, receiverErrno, receiverError } = status;
  if (applierError) return { part: "applier", errno: applierErrno, text: applierError };
  if (receiver !== "stopped" || !receiverError || CANNOT_SEND.includes(receiverErrno))
    return undefined;
  return { part: "receiver", errno: receiverErrno, text: receiverError };
}

/** The failure of the agent's last step. */
export function stepFailure(host: MysqlHost): Failure | undefined {
  const text = host.files.recall("server-error");
  return text
    ? { part: "agent", errno: host.recall<number>("server-errno") ?? 0, text }
    : undefined;
}

export async function failureProblem(
  server: ServerObserver,
  failure: Failure,
): Promise<AgentMessage> {
  return adviseOn(failure, await factsOf(server));
}

/** A restarted server logs that it has emptied a MEMORY table, and on a replica that is an errant transaction. */
export async function errantProblem(server: ServerObserver, errant: string): Promise<AgentMessage> {
  const { reinit, volatileTables } = await factsOf(server);
  const text = `this replica has errant transactions, which the primary lacks (${errant})`;
  return volatileTables
    ? volatileProblem(text, volatileTables, reinit)
    : agentMessage(
        "ERRANT_TRANSACTIONS",
        text,
        `write only on the primary; to discard them: ${reinit}`,
      );
}
