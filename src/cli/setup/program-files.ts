import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { DATA, INSTALLER_DATA, MODULE_LIST, OPTIONAL } from "../../io/package-files.ts";
import type { FileStep } from "./install-tree.ts";

/** The files of the program in `source` that are needed at run time, to be installed in `home`. */
export function programFiles(source: string, home: string): FileStep[] {
  return listedFiles(source, home, runTimeList(source));
}

/** The same, with the files that `paceline install` needs. */
export function installerFiles(source: string, home: string): FileStep[] {
  return listedFiles(source, home, [...runTimeList(source), ...INSTALLER_DATA]);
}

function runTimeList(source: string): string[] {
  const modules = readFileSync(join(source, MODULE_LIST), "utf8").trimEnd().split("\n");
  return [...modules, ...DATA, ...OPTIONAL.filter((name) => existsSync(join(source, name)))];
}

function listedFiles(source: string, home: string, list: readonly string[]): FileStep[] {
  const names = list.flatMap((name) =>
    name.endsWith("/") ? filesBelow(join(source, name)).map((file) => name + file) : name,
  );
  return [...new Set(names)].sort().map((name) => fileStep(join(source, name), `${home}/${name}`));
}

/** Every file below `from`, to be installed below `to`. */
export function treeSteps(from: string, to: string): FileStep[] {
  return filesBelow(from).map((name) => fileStep(join(from, name), `${to}/${name}`));
}

function filesBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(folder, name)).isFile())
    .sort();
}

/** Files that must be executable even if a copy lost the file modes. */
const PROGRAM = /\/dist\/(cli|daemon)\/main\.js$|\/agents\/helpers\/[^/]+$/;

export function fileStep(source: string, path: string): FileStep {
  const executable = PROGRAM.test(source) || (statSync(source).mode & 0o111) !== 0;
  return { kind: "file", path, mode: executable ? 0o755 : 0o644, content: readFileSync(source) };
}
