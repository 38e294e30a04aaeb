import { loadWithHostNames } from "../../config/host-names.ts";
import { decodeDefinition } from "../../config/load-definition.ts";
import type { AgentUse } from "../../config/values/load-context.ts";
import { lookUpHost } from "../../io/host/host-lookup.ts";
import { readBounded, readStandardInput } from "../../io/storage/bounded-file.ts";
import type { DefinitionVersion } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { READ_ONLY } from "../../wire/control-frame.ts";
import { type CliContext, withClient } from "./cli-context.ts";
import { CliError } from "./cli-error.ts";

export const DEFAULT_DEFINITION = "/etc/paceline/cluster.yaml";

/** The text of a definition file and the result of loading it. */
export interface CheckedSource {
  readonly file: string;
  /** The host names of nodes are replaced by their addresses. */
  readonly text: string;
  readonly definition: Definition | undefined;
  readonly diagnostics: readonly Diagnostic[];
  readonly agentUses?: readonly AgentUse[];
}

/** Reads and checks a file; `-` is standard input. Throws only if the file cannot be read. */
export async function readDefinition(given: string | undefined): Promise<CheckedSource> {
  const file = given ?? DEFAULT_DEFINITION;
  const bytes = readBytes(file, given === undefined);
  return checkBytes(bytes, file === "-" ? "(standard input)" : file);
}

/** A stored definition, by default the one in force. Throws for the read group, whose copy is masked. */
export async function definitionToEdit(
  context: CliContext,
  wanted: { readonly version?: number } = {},
): Promise<DefinitionVersion> {
  const shown = await withClient(context, (client) =>
    client.request({ method: "config-show", ...wanted }),
  );
  if (shown.readOnly) throw new CliError(READ_ONLY.code, READ_ONLY.message, READ_ONLY.hint);
  return shown;
}

export function checkBytes(bytes: Uint8Array, file: string): CheckedSource {
  const decoded = decodeDefinition(bytes, { file });
  if (decoded.text === undefined) {
    return { file, text: "", definition: undefined, diagnostics: decoded.diagnostics };
  }
  const loaded = loadWithHostNames(decoded.text, { file }, lookUpHost);
  return {
    file,
    text: loaded.text,
    definition: loaded.definition,
    diagnostics: [...decoded.diagnostics, ...loaded.diagnostics],
    ...(loaded.agentUses === undefined ? {} : { agentUses: loaded.agentUses }),
  };
}

function readBytes(file: string, isDefault: boolean): Uint8Array {
  try {
    return file === "-" ? readStandardInput() : readBounded(file);
  } catch (error) {
    if (!isDefault || (error as { code?: unknown }).code !== "ENOENT") throw error;
    throw new CliError(
      "NO_DEFINITION",
      `there is no definition in ${file}`,
      "write one: paceline init --two-node -o cluster.yaml; or name the file",
    );
  }
}
