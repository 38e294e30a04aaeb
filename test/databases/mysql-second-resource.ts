/* The manual's second database on the same nodes. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SqlSession } from "../../src/drivers/mysql/sql/mysql-sql-session.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { MYSQL_BIN } from "../drills/databases/drilled-mysql.ts";
import { fenced, manualSection } from "../support/manual-blocks.ts";
import type { MysqlLab } from "./mysql-lab.ts";
import { succeed } from "./postgresql-lab.ts";

/** Each node of the lab has its own /var/log. */
export const PLACE = "/var/log/volume";
const SOCKET = "/run/mysqld/wiki.sock";

export const withWitness = (text: string) =>
  text.replace("node3: 10.77.0.3", "node3: { addresses: [10.77.0.3], role: witness }");

/** Applies the manual's second resource, after an edit. */
export async function addSecond(db: MysqlLab, edit = (text: string) => text): Promise<void> {
  const page = manualSection("mysql-admin", "Two databases on the same nodes");
  const block = fenced(page, "yaml").find((each) => each.includes("wiki:"))!;
  const programs = db.engine === "MySQL" ? `      bin-directory: ${MYSQL_BIN}\n` : "";
  const second = `${block.slice(block.indexOf("  wiki:"))}${programs}`
    .replace("10.0.0.", "10.77.0.")
    .replace("/var/lib/mysql-wiki", `${PLACE}/wiki`);
  const [node] = db.nodes as [LabNode];
  const text = readFileSync(node.configFile, "utf8").replace(/^ {2}wiki:.*\n( {4}.*\n)*/m, "");
  const file = join(node.directory, "next.yaml");
  writeFileSync(file, text.replace("resources:\n", `resources:\n${edit(second)}`));
  await succeed(node.paceline("config", "apply", file, "--yes"));
}

export async function onSecond(node: LabNode, expression: string): Promise<string | undefined> {
  const login = { socketPath: node.host!.pathOf(SOCKET), user: "root" };
  const session = await SqlSession.open(login).catch(() => undefined);
  const rows = await session?.query(`SELECT ${expression} AS value`).catch(() => undefined);
  session?.quit();
  return rows?.[0]?.["value"];
}
