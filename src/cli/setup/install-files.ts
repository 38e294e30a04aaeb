import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { replaceFile } from "../../io/storage/atomic-file.ts";
import { isLauncher } from "./launch-command.ts";

/** One item to install. Paths are those on the target machine. */
export type InstallStep =
  | { readonly kind: "directory"; readonly path: string; readonly mode: number }
  | {
      readonly kind: "file";
      readonly path: string;
      readonly mode: number;
      readonly content: Buffer;
      readonly note?: string;
    }
  | { readonly kind: "link"; readonly path: string; readonly target: string }
  /** A wrapper script for a program. Earlier releases installed a symbolic link instead. */
  | { readonly kind: "launcher"; readonly path: string; readonly text: string }
  /** Made once, never replaced: `create` gets the path. */
  | {
      readonly kind: "secret";
      readonly path: string;
      readonly note: string;
      readonly create: (path: string) => void;
    };

export interface StepResult {
  readonly path: string;
  readonly outcome: "created" | "updated" | "unchanged";
  readonly note?: string;
  /** A problem that the operator must fix. */
  readonly warning?: string;
}

/** Applies one step below `root`. A dry run only returns the outcome. */
export function applyStep(step: InstallStep, root: string, dryRun: boolean): StepResult {
  const at = join(root, step.path);
  switch (step.kind) {
    case "directory":
      return directoryStep(step.path, at, step.mode, dryRun);
    case "file":
      return fileStep(step, at, dryRun);
    case "link":
      return linkStep(step, at, dryRun);
    case "launcher":
      return launcherStep(step, at, dryRun);
    case "secret":
      return secretStep(step, at, dryRun);
  }
}

function directoryStep(path: string, at: string, mode: number, dryRun: boolean): StepResult {
  const stat = lstatSync(at, { throwIfNoEntry: false });
  if (stat !== undefined) return { path, outcome: "unchanged" };
  if (!dryRun) {
    mkdirSync(at, { recursive: true });
    chmodSync(at, mode);
  }
  return { path, outcome: "created" };
}

function fileStep(
  step: Extract<InstallStep, { kind: "file" }>,
  at: string,
  dryRun: boolean,
): StepResult {
  const note = step.note === undefined ? {} : { note: step.note };
  const stat = lstatSync(at, { throwIfNoEntry: false });
  if (stat?.isFile() === true && readFileSync(at).equals(step.content)) {
    if ((stat.mode & 0o777) === step.mode)
      return { path: step.path, outcome: "unchanged", ...note };
  }
  if (!dryRun) {
    mkdirSync(dirname(at), { recursive: true });
    // The replacement is atomic, so a running agent keeps reading the old file.
    replaceFile(at, step.content, { mode: step.mode });
  }
  return { path: step.path, outcome: stat === undefined ? "created" : "updated", ...note };
}

function launcherStep(
  { path, text }: Extract<InstallStep, { kind: "launcher" }>,
  at: string,
  dryRun: boolean,
): StepResult {
  const stat = lstatSync(at, { throwIfNoEntry: false });
  const isOurs = stat?.isFile() !== true || isLauncher(readFileSync(at, "utf8"));
  return isOurs
    ? fileStep({ kind: "file", path, mode: 0o755, content: Buffer.from(text) }, at, dryRun)
    : foreign(path);
}

function foreign(path: string): StepResult {
  return {
    path,
    outcome: "unchanged",
    warning: `${path} exists but was not made by paceline: left unchanged`,
  };
}

function linkStep(
  step: Extract<InstallStep, { kind: "link" }>,
  at: string,
  dryRun: boolean,
): StepResult {
  const { path, target } = step;
  const stat = lstatSync(at, { throwIfNoEntry: false });
  const note = `→ ${target}`;
  if (stat?.isSymbolicLink() === true && readlinkSync(at) === target) {
    return { path, outcome: "unchanged", note };
  }
  if (stat !== undefined && !stat.isSymbolicLink()) {
    return foreign(path);
  }
  if (!dryRun) {
    mkdirSync(dirname(at), { recursive: true });
    const temporary = `${at}.paceline-new`;
    rmSync(temporary, { force: true });
    symlinkSync(target, temporary);
    renameSync(temporary, at);
  }
  return { path, outcome: stat === undefined ? "created" : "updated", note };
}

function secretStep(
  step: Extract<InstallStep, { kind: "secret" }>,
  at: string,
  dryRun: boolean,
): StepResult {
  const { path } = step;
  const stat = lstatSync(at, { throwIfNoEntry: false });
  if (stat === undefined) {
    if (!dryRun) {
      mkdirSync(dirname(at), { recursive: true });
      step.create(at);
    }
    return { path, outcome: "created", note: step.note };
  }
  const open = (stat.mode & 0o077) !== 0;
  const warning = `${path} can be read by others: chmod 600 ${path}`;
  return { path, outcome: "unchanged", note: "kept", ...(open ? { warning } : {}) };
}
