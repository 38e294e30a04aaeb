import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { newerCib } from "../cib/cib-codec.ts";
import { loadRaftState } from "../consensus/raft-codec.ts";
import type { LoadedRaft } from "../consensus/raft-types.ts";
import { INCARNATION_KEY } from "../controller/peers/outlived-node.ts";
import { errorText } from "../core/error-text.ts";
import { type Host, ownNode, thisHost } from "../io/host/own-node.ts";
import type { LogOptions } from "../io/log/log.ts";
import { FileStorage } from "../io/storage/file-storage.ts";
import { readKeyFile } from "../io/storage/key-file.ts";
import type { Definition } from "../model/definition/definition.ts";
import type { Diagnostic } from "../model/definition/diagnostic.ts";
import type { ClusterKey } from "../wire/cluster-key.ts";
import { DAEMON_EXIT } from "./common/exit-codes.ts";
import { DefinitionFile } from "./definition/definition-file.ts";
import { type StartSettings, startSettings } from "./definition/start-settings.ts";
import { OutputMask } from "./output-mask.ts";

export interface DaemonOptions {
  readonly config: string;
  readonly node: string;
  readonly stateDir: string;
  readonly runDir: string;
  readonly agentDirs: readonly string[];
  readonly log: LogOptions;
  /** The watchdog to use; see WatchdogOptions. It is opened only if the definition needs one. */
  readonly watchdog?: string;
  readonly sysrqFile?: string;
}

/** The options from the command line. Without `node`, the daemon identifies its node by host name or address. */
export type DaemonArguments = Omit<DaemonOptions, "node"> & { readonly node?: string };

/** A fatal error at startup, with a message for the operator and an exit code for systemd. */
export class StartFailure extends Error {
  readonly code: number;
  constructor(message: string, code: number) {
    super(message);
    this.code = code;
  }
}

/** Everything that was read from the disk before the node begins to act. */
export interface Preparation extends StartSettings {
  /** This node's name in the definition. */
  readonly node: string;
  readonly file: DefinitionFile;
  readonly definition: Definition;
  readonly mask: OutputMask;
  readonly storage: FileStorage;
  readonly raft: LoadedRaft;
  readonly keys: readonly ClusterKey[];
  readonly incarnation: number;
  /** Damage that was found and worked round. */
  readonly damage: readonly Diagnostic[];
}

/** Reads the definition, keys and state. Throws a `StartFailure` if any of them is unusable. */
export async function prepare(options: DaemonArguments): Promise<Preparation> {
  const file = new DefinitionFile(options.config, join(options.stateDir, "cluster.yaml"));
  const host = options.node === undefined ? thisHost() : { name: options.node, addresses: [] };
  const { definition, node, mistake } = loadLocal(file, host);
  const isEdited = file.noticeEdit();
  const settings = startSettings(
    options.stateDir,
    definition,
    isEdited ? file.loadCopy() : undefined,
  );
  const keys = readKeyFile(settings.keyFile);
  if ("problem" in keys) {
    throw stayDown(`${keys.problem.message}\n  hint: ${keys.problem.hint}`);
  }
  makeDirectory(options.runDir, 0o755);
  makeDirectory(options.stateDir, 0o700);
  const opened = await FileStorage.open(options.stateDir, {
    // No other node has a copy of a single voter's state, so the readable part is salvaged.
    salvage: definition.nodes.filter((node) => node.votes > 0).length === 1,
  });
  if (!opened.ok) {
    const isNewer = opened.diagnostic.code === "STATE_NEWER";
    const code = isNewer ? DAEMON_EXIT.stayDown : DAEMON_EXIT.failed;
    throw new StartFailure(describeDiagnostic(opened.diagnostic), code);
  }
  const { storage, values, diagnostics } = opened;
  await using onFailure = new AsyncDisposableStack();
  onFailure.defer(() => storage.close());
  const loaded = loadRaftState(values);
  if (!loaded.ok) {
    throw stayDown(
      `the state in ${options.stateDir} cannot be read (${loaded.key}): ${loaded.message}\n` +
        "  hint: move the directory away; this node then rejoins with the state of the others",
    );
  }
  const newer = newerCib(loaded.state.snapshot?.data ?? "");
  if (newer !== undefined) {
    throw stayDown(
      `${options.stateDir}: ${newer}, and leaves it as it is\n  hint: install the release that wrote it, or a later one`,
    );
  }
  const incarnation = await nextIncarnation(storage, values);
  onFailure.move();
  return {
    node,
    file,
    ...settings,
    definition,
    mask: new OutputMask(definition.text),
    storage,
    raft: loaded.state,
    keys: keys.keys,
    incarnation,
    damage: mistake === undefined ? diagnostics : [mistake, ...diagnostics],
  };
}

export function describeDiagnostic(diagnostic: Diagnostic): string {
  return diagnostic.hint === undefined
    ? diagnostic.message
    : `${diagnostic.message}\n  hint: ${diagnostic.hint}`;
}

function stayDown(message: string): StartFailure {
  return new StartFailure(message, DAEMON_EXIT.stayDown);
}

/**
 * Loads the definition file. If it has errors, falls back to the definition that was last active here, since the
 * cluster uses the committed definition anyway. If the file is missing or does not list this node, the daemon must
 * not run.
 */
function loadLocal(
  file: DefinitionFile,
  host: Host,
): { readonly definition: Definition; readonly node: string; readonly mistake?: Diagnostic } {
  const loaded = file.load();
  if ("problem" in loaded) {
    const definition = existsSync(file.path) ? file.loadCopy() : undefined;
    const node = definition === undefined ? undefined : ownNode(definition, host);
    if (definition === undefined || node === undefined) throw stayDown(loaded.problem);
    const message = `${file.path} cannot be used: this node uses the definition that was last in force here. ${loaded.problem}`;
    const hint = "correct the file, and apply it: paceline config apply";
    return {
      definition,
      node,
      mistake: { code: "FILE_NOT_USED", severity: "error", message, hint },
    };
  }
  const node = ownNode(loaded.definition, host);
  if (node === undefined) {
    const names = loaded.definition.nodes.map((entry) => entry.name);
    throw stayDown(
      `${file.path} has no node ${host.name}, and none with an address of this host; it has ${names.join(", ")}\n` +
        "  hint: start with --node NAME (PACELINE_OPTIONS in /etc/default/paceline), or correct the addresses",
    );
  }
  return { definition: loaded.definition, node };
}

function makeDirectory(path: string, mode: number): void {
  try {
    mkdirSync(path, { recursive: true, mode });
  } catch (error) {
    const reason = errorText(error);
    throw new StartFailure(`cannot create the directory ${path}: ${reason}`, DAEMON_EXIT.failed);
  }
}

/** Increases with every start, even if the clock went back, so that peers can tell old frames from new. */
async function nextIncarnation(
  storage: FileStorage,
  values: ReadonlyMap<string, Uint8Array>,
): Promise<number> {
  const kept = values.get(INCARNATION_KEY);
  const last = kept === undefined ? 0 : Number(new TextDecoder().decode(kept));
  const next = Math.max(Date.now(), Number.isSafeInteger(last) ? last + 1 : 0);
  const bytes = new TextEncoder().encode(String(next));
  const isKept = storage.persist([{ key: INCARNATION_KEY, bytes }]);
  // An unwritable disk must not stop the node; the clock alone then provides the incarnation.
  if (storage.problem === undefined) await isKept;
  return next;
}
