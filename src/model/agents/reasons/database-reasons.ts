/** The reasons that more than one database engine can give. DRBD uses some of them too. */
export const DATABASE_REASONS = {
  ADDRESS_NOT_SERVED: "The server does not listen on an address that clients use.",
  ASYNC_UNTIL_CAUGHT_UP:
    "Commits are confirmed without a replica until the first one has caught up.",
  COMMITS_UNPROTECTED:
    "Commits may have been confirmed without a replica, because the synchronous setting was overridden.",
  COMMITS_AWAIT_REPLAY:
    "The primary confirms no commits until a replica has applied its backlog and connected again.",
  COMMITS_WAIT: "The primary confirms no commits, because no replica can confirm them.",
  CONFIG_NOT_WRITABLE: "The agent cannot update the configuration files.",
  CONNECTIONS_EXHAUSTED:
    "The server refuses new clients, because it has reached its limit of connections.",
  COPY_DIVERGED:
    "A copy was promoted, redirected or restored by hand, and may have commits that the others lack.",
  COPY_LACKS_SPACE: "There is not enough free space for a new copy.",
  COPY_UNSUPPORTED: "A table or tablespace is in a place from which it cannot be copied.",
  DATA_AMBIGUOUS: "Several nodes have data, and an operator must choose the copy to keep.",
  DATA_ELSEWHERE:
    "The data directory is left alone, because another directory of the node holds a database.",
  DATA_MAY_BE_OUTDATED:
    "The only data is that of a replica or a backup, and an operator must confirm it.",
  DATA_NOT_PREPARED: "The data directory could not be created, copied, rewound or restored.",
  DATA_NOT_REPORTED: "No database is recorded yet, and a node has not reported its data.",
  DATA_PLACE_UNREADABLE:
    "No database is created, because a directory that may hold one cannot be read.",
  DATA_SET_ASIDE: "Replaced data is kept, and takes up space until an operator deletes it.",
  DATA_UNUSABLE: "The data directory is not empty, and is not a usable database.",
  DEMOTION_UNFINISHED:
    "A planned demotion was announced and has not finished, so a failover would wait for the primary.",
  DIRECTORY_NOT_WRITABLE:
    "The database's user cannot create or write to a directory that it needs.",
  DISK_FULL: "A file system to which the server writes is full.",
  DRIVER_EXITS: "The agent's driver keeps exiting, so the running server is not managed.",
  ELECTION_WAITS: "No node is promoted until a server has finished starting.",
  FILE_OR_PORT_SHARED: "Two resources on a node would use the same file, socket or port.",
  FOREIGN_REPLICA_CONFIRMS:
    "A replica that is not a member confirms commits, which a failover could lose.",
  LAG_EXCEEDED: "A replica lags by more than `max-lag`.",
  LOCK_WAIT: "Sessions or new connections wait for a lock.",
  LOSS_POSSIBLE: "No node is promoted, because confirmed commits could be lost.",
  NODE_NOT_LISTED: "The resource runs on a node that is not one of its data nodes.",
  NOTICE: "A driver of an earlier release has left this notice.",
  PARAMETERS_REJECTED: "The server rejects the `parameters` of the definition.",
  PRIMARY_NOT_RECORDED: "A server runs as a primary, but is not the recorded primary.",
  PROGRAM_MISSING: "A program that the agent needs is not installed.",
  RECORD_OUTDATED: "After a forced takeover or recovery, another node may have newer data.",
  RECOVERY_SLOW: "The server has been recovering for a long time, and accepts no connections yet.",
  PROMOTION_AWAITS_REPLAY: "No node is promoted until a replica has applied its backlog.",
  RECEIVER_AWAITS_REPLAY:
    "A replica can connect to the primary only after it has applied its backlog.",
  REPLAY_BEHIND: "A replica has been behind with its replay for more than a minute.",
  REPLAY_PAUSED: "The replay on a replica is paused.",
  RESTART_PENDING: "A changed setting takes effect only after a restart.",
  SERVER_NOT_ANSWERING: "The server runs, but does not answer the agent.",
  SERVER_NOT_STARTING: "The server exits when it is started.",
  SESSIONS_ENDED: "The agent ended sessions that held up a change of the primary.",
  SETTING_UNSUPPORTED: "The server is configured with a setting that the agent cannot work with.",
  SITE_UNPROTECTED: "The loss of the primary's site would lose commits.",
  SOURCE_UNREACHABLE: "A replica cannot query the server that it should follow.",
  SYNC_CHANGE_PENDING: "The change to synchronous commit is not complete.",
  TIMELINE_UNVERIFIED:
    "A copy is not promoted, because its timeline could not be compared with that of a recorded copy.",
  UNREPLICATED_DATA: "The database has contents that a restart, a failover or a new copy can lose.",
} as const;
