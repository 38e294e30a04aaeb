import { describe, expect, test } from "vitest";
import { nativeHash, shaCrypt } from "../../src/drivers/mysql/accounts/password-hashes.ts";
import { connectionProblem } from "../../src/drivers/mysql/accounts/peer-sessions.ts";
import {
  findRefusals,
  REFUSED_OPTIONS,
  SAME_ON_ALL_NODES,
} from "../../src/drivers/mysql/host/refused-options.ts";
import { adviseOn, type Failure } from "../../src/drivers/mysql/review/replication-failures.ts";
import {
  durableVariables,
  standbyVariables,
  waitingVariables,
} from "../../src/drivers/mysql/sql/pinned-settings.ts";
import { MARIADB, MYSQL } from "../../src/drivers/mysql/sql/sql-dialect.ts";
import { readAgentMessages } from "../../src/model/agents/agent-message.ts";
import { manualSection } from "../support/manual-blocks.ts";

describe("the manual's table of options", () => {
  const page = manualSection("mysql-admin", "Options and plugins");
  const rows = [...page.matchAll(/^\| (`.*`) \| (.*) \| (.*) \| (.*) \|$/gm)].map(
    ([, names, values, treatment, because]) => ({
      names: names!.replaceAll("`", "").split(", "),
      values,
      treatment,
      because,
    }),
  );
  const namesOf = (wanted: string): string[] =>
    rows.flatMap(({ names, treatment }) => (treatment === wanted ? names : []));

  test("has the refused options of the agent", () => {
    expect(
      rows.filter(({ treatment }) => treatment === "refused" || treatment === "prevents a start"),
    ).toEqual(
      REFUSED_OPTIONS.map(({ names, values, preventsStart, because }) => ({
        names,
        values,
        treatment: preventsStart ? "prevents a start" : "refused",
        because,
      })),
    );
    expect(namesOf("must match")).toEqual(SAME_ON_ALL_NODES);
  });

  test.for([MARIADB, MYSQL])("has every variable that the agent sets for $name", (dialect) => {
    const listed = namesOf("overridden").flatMap((name) => [name, dialect.term(name)]);
    const pinned = {
      ...durableVariables(dialect),
      ...waitingVariables(dialect),
      ...standbyVariables(dialect, 1),
    };
    const names = Object.keys(pinned).map((name) => name.replace(/^(rpl_semi_sync_).*/, "$1*"));
    expect(names.filter((name) => !listed.includes(name))).toEqual([]);
  });

  test("gives each option one treatment", () => {
    const names = rows.flatMap((row) => row.names);
    expect(names).toEqual([...new Set(names)]);
  });
});

test.for<[name: string, refused: string, accepted: string]>([
  ["replicate_wild_ignore_table", "a.%", ""],
  ["encrypt_binlog", "TRUE", "FALSE"],
  ["binlog_alter_two_phase", "ON", "OFF"],
  ["slave_max_statement_time", "0.500000", "0.000000"],
  ["rocksdb", "FORCE", "OFF"],
  ["default_storage_engine", "MyISAM", "innodb"],
  [
    "init_connect",
    "SET NAMES utf8; INSERT INTO audit.log VALUES (1)",
    "set names utf8; SET autocommit = 0;",
  ],
  ["innodb_undo_directory", "/undo", "./"],
  ["innodb_data_file_path", "ibdata1:12M;/big/ibdata2:1G:autoextend", "ibdata1:12M;ibdata2:1G"],
  ["innodb_directories", "/data/a;/data2", "/data/a"],
  ["file_key_management_filekey", "FILE:/data/key", "a password"],
  ["max_allowed_packet", "1048576", "2097152"],
])("refuses %s = %s, and accepts %s", ([name, refused, accepted]) => {
  const found = (value: string): string[] =>
    findRefusals({ [name]: value }, "MySQL", "/data").map((each) => each.name);
  expect([found(refused), found(accepted)]).toEqual([[name], []]);
});

test.for<
  [
    Failure["part"],
    errno: number,
    volatileTables: string | undefined,
    reason: string,
    isCopyAdvised: boolean,
  ]
>([
  ["agent", 1040, "", "SOURCE_OUT_OF_CONNECTIONS", false],
  ["agent", 1146, "", "REPLICATION_FAILED", false],
  ["agent", 0, "", "REPLICATION_FAILED", false],
  ["receiver", 1595, "", "REPLICA_LACKS_SPACE", false],
  ["applier", 1114, "", "REPLICA_LACKS_SPACE", false],
  ["applier", 1205, "a.b", "REPLICA_BLOCKED", false],
  ["applier", 1197, "", "REPLICA_LIMIT_REACHED", false],
  ["applier", 1286, "", "REPLICA_LACKS_PLUGIN", false],
  ["applier", 1105, "", "REPLICATION_FAILED", false],
  ["applier", 1032, undefined, "REPLICATION_FAILED", false],
  ["applier", 1032, "", "REPLICA_DIFFERS", true],
  ["applier", 1146, "a.b", "REPLICA_DIFFERS", true],
  ["applier", 13_124, "", "REPLICA_DIFFERS", true],
  ["applier", 1032, "a.b", "VOLATILE_TABLES", true],
])(
  "a failure of the %s with error %i and volatile tables %j is %s",
  ([part, errno, volatileTables, reason, isCopyAdvised]) => {
    const message = adviseOn(
      { part, errno, text: "Fehler" },
      { reinit: "REINIT", log: "log", startApplier: "start it", volatileTables },
    );
    expect(readAgentMessages(message)[0]!.reason).toBe(reason);
    expect(message.includes("REINIT")).toBe(isCopyAdvised);
  },
);

test("the advice for a failed connection follows from the error's number, and not from its text", () => {
  const advice = (text: string, errno: number) =>
    readAgentMessages(connectionProblem({ name: "node1" }, text, errno))[0]!;
  expect(advice("Zu viele Verbindungen", 1040).reason).toBe("SOURCE_OUT_OF_CONNECTIONS");
  expect(advice("Fehler", 2026).remedy).toContain("certificate");
  expect(advice("cannot connect to ssl-host", 2003).remedy).toContain("firewall");
});

test("password hashes equal those of MariaDB's PASSWORD() and of `openssl passwd -5`", () => {
  expect(nativeHash("a")).toBe("*667F407DE7C6AD07358FA38DAED7828A72014B4E");
  expect(shaCrypt("Pl7-0123456789012345678901234567", "saltstring")).toBe(
    "DY6ZQ6cZcuE4S1FxMkCQvGZSq8Cn4N6wvhZnYSzwG2D",
  );
});
