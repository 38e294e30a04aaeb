import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { PostgresqlHost } from "./postgresql-host.ts";

export function describeSetAside({ data }: PostgresqlHost): string | undefined {
  const parent = dirname(data);
  const paths = (existsSync(parent) ? readdirSync(parent) : [])
    .filter((name) =>
      ["replaced", "diverged"].some((kind) => name.startsWith(`${basename(data)}.${kind}-`)),
    )
    .map((name) => join(parent, name));
  if (paths.length === 0) return undefined;
  return `data was set aside in ${paths.join(", ")} | delete it when you no longer need it`;
}
