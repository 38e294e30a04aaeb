/* Changes a running PostgreSQL lab as its operator would. */
import { readFileSync, writeFileSync } from "node:fs";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { asOwner } from "./postgresql-archive.ts";
import { DATA, type PostgresqlLab, pathOn, sql, succeed } from "./postgresql-lab.ts";
import { attributesOf } from "./replicated-lab.ts";

/** Writes 5 MB of WAL. */
export const BULK = "select pg_logical_emit_message(true, '', repeat('x', 5000000))";

/** Adds so many future segments that one is almost certainly listed first. Each has only its first page of zeros. */
export async function preallocateWal(node: LabNode): Promise<void> {
  const prefix = `$(ls | grep -E '^[0-9A-F]{24}$' | tail -n 1 | cut -c 1-22)`;
  const names = `$(printf "${prefix}%02X " $(seq 32 255))`;
  await asOwner(node, `cd ${DATA}/pg_wal && truncate -s 8K ${names}`);
}

/** Replaces the settings of the short form, apart from the address. Returns the command's output. */
export async function define(node: LabNode, ...settings: string[]): Promise<string> {
  const file = `${node.directory}/next.yaml`;
  const form = `postgresql: { ${[...settings, "address:"].join(", ")}`;
  const text = readFileSync(node.configFile, "utf8");
  writeFileSync(
    file,
    text.replace(/postgresql: \{.*address:/, () => form),
  );
  const result = node.paceline("config", "apply", file, "--yes");
  await succeed(result);
  const { stdout, stderr } = await result;
  return stdout + stderr;
}

export function edit(node: LabNode, path: string, change: (text: string) => string): void {
  writeFileSync(pathOn(node, path), change(readFileSync(pathOn(node, path), "utf8")));
}

/** The agent's problem and warning on one node. */
export async function messagesOf(node: LabNode): Promise<string> {
  const attributes = await attributesOf(node);
  if (attributes === undefined) return "the daemon does not answer";
  return ["problem", "warning"]
    .flatMap((kind) => attributes[`paceline-${kind}-db-server`] ?? [])
    .join("\n");
}

export async function reports(db: PostgresqlLab, node: LabNode, text: string): Promise<void> {
  await db.until(`${node.name} reports "${text}"`, async () =>
    (await messagesOf(node)).includes(text),
  );
}

export async function reportsNothing(db: PostgresqlLab): Promise<void> {
  for (const node of db.nodes)
    await db.until(`${node.name} reports nothing`, async () => (await messagesOf(node)) === "");
}

export async function answers(
  db: PostgresqlLab,
  nodes: readonly LabNode[],
  query: string,
  answer: string,
): Promise<void> {
  for (const node of nodes)
    await db.until(
      `"${query}" returns ${answer} on ${node.name}`,
      async () => (await sql(node, query)) === answer,
    );
}
