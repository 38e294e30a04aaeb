import { readFileSync } from "node:fs";
import { join } from "node:path";
import { readableShellWord } from "../../core/shell-word.ts";

/** The two programs, by their folders. */
export type ProgramName = "cli" | "daemon";

/**
 * The shell command that starts a program in `home`: interpreter, flags and entry file. It names the
 * current interpreter, because a service's PATH may lead to a different Node.js or to none (nvm).
 */
export function launchCommand(
  program: ProgramName,
  source: string,
  home: string,
  interpreter: string = interpreterOf(source, home),
): string {
  return launchWords(program, source, home, interpreter).map(readableShellWord).join(" ");
}

function launchWords(
  program: ProgramName,
  source: string,
  home: string,
  interpreter: string,
): string[] {
  const file = `dist/${program}/main.js`;
  const [first = ""] = readFileSync(join(source, file), "utf8").split("\n", 1);
  const flags = first.split(" ").filter((each) => each.startsWith("--"));
  return [interpreter, ...flags, `${home}/${file}`];
}

/** The Node.js of a package is installed with the program. Any other stays where it is. */
function interpreterOf(source: string, home: string): string {
  return process.execPath === join(source, "bin/node") ? join(home, "bin/node") : process.execPath;
}

const MARK = "# Written by `paceline install`.";

/** The wrapper script that is installed on the PATH. */
export function launcherText(start: string): string {
  return `#!/bin/sh\n${MARK}\nexec ${start} "$@"\n`;
}

export function isLauncher(text: string): boolean {
  return text.includes(MARK);
}

/** Rewrites the paths in a shipped unit file for the installation directory. */
export function unitText(
  text: string,
  source: string,
  home: string,
  interpreter: string = interpreterOf(source, home),
): string {
  const command = (program: ProgramName): string =>
    launchWords(program, source, home, interpreter).map(unitWord).join(" ");
  return text.replace(SHIPPED_PATH, (_, name: string | undefined, file: string) => {
    if (name === undefined) return unitWord(`${home}/${file}`, 1);
    return command(name === "pacelined" ? "daemon" : "cli");
  });
}

const SHIPPED_PATH = /\/usr\/local\/(?:bin\/(pacelined?)|lib\/paceline\/(\S*))/g;

/**
 * Quotes a word of a unit's command line (systemd.syntax(7), "Quoting"; systemd.service(5), "Command lines"). Variables
 * are not expanded in the program's path, which is at position 0.
 */
function unitWord(path: string, position: number): string {
  const literal = path.replace(position === 0 ? /%/g : /[%$]/g, "$&$&");
  return /[\s"'\\]/.test(literal) ? JSON.stringify(literal) : literal;
}
