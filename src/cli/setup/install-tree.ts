import { createHash } from "node:crypto";
import {
  lstatSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { applyStep, type InstallStep, type StepResult } from "./install-files.ts";

export type FileStep = Extract<InstallStep, { kind: "file" }>;

/** A directory with all of its files. */
export interface TreeStep {
  readonly kind: "tree";
  readonly path: string;
  readonly files: readonly FileStep[];
}

/**
 * The number of earlier releases to keep. A daemon that has not restarted yet still runs agents
 * from its own release.
 */
const KEPT = 2;

/**
 * Installs the files atomically: the path is a symbolic link that switches to the new release's
 * directory once that is complete. Node.js loads modules by their real path, so no process mixes
 * files of two releases.
 */
export function applyTree(
  { path: home, files }: TreeStep,
  root: string,
  dryRun: boolean,
): StepResult[] {
  const results = files.map((step) => applyStep(step, root, true));
  const isRight = results.every(({ outcome }) => outcome === "unchanged");
  if (dryRun || isRight) return results;
  const link = join(root, home);
  const name = `${basename(home)}-${digestOf(files)}`;
  for (const step of files) {
    const path = join(dirname(home), name, step.path.slice(home.length));
    applyStep({ ...step, path }, root, false);
  }
  pointTo(link, name);
  removeEarlier(link, name);
  return results;
}

/** Whether a directory is one that `applyTree` made for `home`. */
export function isReleaseOf(home: string, directory: string): boolean {
  const start = `${basename(home)}-`;
  const name = basename(directory);
  return name.startsWith(start) && /^([0-9a-f]{12}|earlier)$/.test(name.slice(start.length));
}

function digestOf(files: readonly FileStep[]): string {
  const hash = createHash("sha256");
  for (const { path, mode, content } of files) {
    hash.update(`${path}\0${mode}\0${content.length}\0`).update(content);
  }
  return hash.digest("hex").slice(0, 12);
}

function pointTo(link: string, name: string): void {
  const found = lstatSync(link, { throwIfNoEntry: false });
  if (found?.isSymbolicLink() === true && readlinkSync(link) === name) return;
  const temporary = `${link}.new`;
  rmSync(temporary, { force: true });
  symlinkSync(name, temporary);
  // Earlier releases installed a directory here, and rename(2) cannot replace it with a link.
  if (found?.isDirectory() === true) {
    rmSync(`${link}-earlier`, { recursive: true, force: true });
    renameSync(link, `${link}-earlier`);
  }
  renameSync(temporary, link);
}

function removeEarlier(link: string, current: string): void {
  const others = readdirSync(dirname(link))
    .filter((name) => name !== current && isReleaseOf(link, name))
    .map((name) => join(dirname(link), name))
    .sort((a, b) => statSync(b).ctimeMs - statSync(a).ctimeMs);
  for (const path of others.slice(KEPT)) rmSync(path, { recursive: true, force: true });
}
