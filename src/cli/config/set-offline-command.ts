import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { withStoppedValues } from "../../config/edit/stopped-values.ts";
import { loadDefinition } from "../../config/load-definition.ts";
import { readKeyFile } from "../../io/storage/key-file.ts";
import {
  readOfflineSettings,
  writeOfflineSettings,
} from "../../io/storage/offline-settings-file.ts";
import { lockDirectory } from "../../io/storage/state-lock.ts";
import {
  STOPPED_PATHS,
  type StoppedValues,
  stoppedValue,
} from "../../model/definition/stopped-settings.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";

/** Stands in for the definition on a node that has no copy of it. */
const SAMPLE = "cluster: sample\nnodes: { node1: 10.0.0.1 }\n";

/** `paceline config set-offline NAME=VALUE…`. */
export async function setOffline(
  context: CliContext,
  words: readonly string[],
  {
    stateDir = "/var/lib/paceline",
    dryRun,
  }: { readonly stateDir?: string; readonly dryRun?: boolean },
): Promise<ExitCode> {
  const given: StoppedValues = Object.fromEntries(words.map(readPair));
  if (!existsSync(stateDir)) {
    throw usageError(
      `${stateDir} does not exist`,
      "name the daemon's state directory with --state-dir",
    );
  }
  const lock = await lockDirectory(stateDir);
  if (!lock.ok) {
    const { code, message } = lock.diagnostic;
    throw new CliError(
      code,
      message,
      "run this as root, after `systemctl stop paceline` on every node",
    );
  }
  try {
    const values = validated(stateDir, given);
    if (dryRun === true) {
      const effects = Object.entries(values).map(
        ([name, value]) => `${name} is ${value} on this node`,
      );
      return showDryRun(context, effects);
    }
    writeOfflineSettings(stateDir, { ...readOfflineSettings(stateDir), ...values });
    if (context.json) printJson(context, values);
    else
      context.out(
        "set on this node; repeat this on every other node before you start any daemon\n",
      );
  } finally {
    await lock.release();
  }
  return EXIT.ok;
}

function readPair(argument: string): [string, string] {
  const [, name, value] = /^([^=]+)=(.+)$/.exec(argument) ?? [];
  const path = STOPPED_PATHS.find((each) => each === name);
  if (path !== undefined && value !== undefined) return [path, value];
  const forms = STOPPED_PATHS.map((each) => `${each}=VALUE`).join(" or ");
  throw usageError(
    `${argument} is not ${forms}`,
    "change other settings with `paceline config apply`",
  );
}

/** Returns the values as the loader reads them. */
function validated(stateDir: string, given: StoppedValues): StoppedValues {
  const copy = join(stateDir, "cluster.yaml");
  const own = existsSync(copy) ? withStoppedValues(readFileSync(copy, "utf8"), given) : undefined;
  const text = own ?? withStoppedValues(SAMPLE, given) ?? "";
  const { definition, diagnostics } = loadDefinition(text, { inForce: true });
  if (definition === undefined) {
    const error = diagnostics.find(({ severity }) => severity === "error");
    throw new CliError("INVALID_DEFINITION", `${error?.message}: nothing was changed`, error?.hint);
  }
  const paths = STOPPED_PATHS.filter((path) => path in given);
  if (paths.includes("messaging.key-file")) {
    const read = readKeyFile(definition.messaging.keyFile);
    if ("problem" in read) throw new CliError("KEY_FILE", read.problem.message, read.problem.hint);
  }
  return Object.fromEntries(paths.map((path) => [path, stoppedValue(definition, path)]));
}
