/** The reasons that only the agent for MariaDB and MySQL gives. */
export const MYSQL_REASONS = {
  ACCOUNTS_REPLACED: "A dump has replaced the agent's accounts on a MySQL replica.",
  ACKNOWLEDGEMENT_LOST: "A replica has the last test write, but its acknowledgement was lost.",
  COPY_NOT_RECEIVED: "A node receives no copy from the primary.",
  COPY_NOT_SENT: "The primary cannot send a copy.",
  ENCRYPTION_KEYS_DIFFER: "A MariaDB node gets no copy, because it lacks a key of the primary.",
  ERRANT_TRANSACTIONS: "A replica has transactions that the primary lacks.",
  EVENTS_NOT_ENABLED: "Scheduled events could not be enabled on the new primary.",
  FOREIGN_CHANNEL: "The server has a replication channel that the agent does not manage.",
  LOG_DISK_FULL: "The file system of the server's error log or query log is full.",
  MANUAL_START_WRITABLE: "A server that is started outside the cluster would accept writes.",
  OPTION_DIFFERS: "An option that must be the same on all nodes differs from the primary's.",
  OPTIONS_UNREADABLE: "The server's program cannot read its option files.",
  PRIMARY_READ_ONLY: "Somebody has made the primary read-only.",
  REPLICA_BLOCKED: "Replication has stopped, because a session on the replica held a lock.",
  REPLICA_DIFFERS:
    "Replication has stopped with an error which shows that the replica's copy is wrong.",
  REPLICA_LACKS_PLUGIN: "Replication has stopped, because the replica lacks a plugin or a keyring.",
  REPLICA_LACKS_SPACE: "Replication has stopped, because the replica could not write a file.",
  REPLICA_LIMIT_REACHED: "Replication has stopped at a limit of the replica's memory or settings.",
  REPLICATION_FAILED: "Replication has stopped with an error.",
  REPLICATION_FILTERED: "A filter keeps commits from a replica.",
  SECRET_OUTDATED: "A MySQL replica accepts the previous replication password until it restarts.",
  SERVER_CHECK_FAILED: "A query with which the agent checks the server has failed.",
  SETTINGS_RESTORED: "The agent has restored settings that somebody had changed.",
  SOURCE_OUT_OF_CONNECTIONS:
    "A replica cannot connect, because the primary has reached its limit of connections.",
  TEST_WRITE_FAILED: "The agent's test write on the primary has failed.",
  TEST_WRITE_SLOW:
    "The agent's test write on the primary has not been confirmed for several seconds.",
  TEMPORARY_DISK_FULL: "The file system for the server's temporary files is full.",
  UNLOGGED_IMPORT: "Data was loaded without the binary log, and a replica lacks it.",
  UPGRADE_PENDING: "A MariaDB server needs mariadb-upgrade.",
  VOLATILE_TABLES:
    "A replica differs from the primary, and has tables that a restart or a new copy empties.",
} as const;
