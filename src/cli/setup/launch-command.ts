import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The two programs, by their folders. */
export type ProgramName = "cli" | "daemon";

/**
 * How a program of `home` is started: the interpreter that runs now, its flags and the first file. A
 * service has another PATH than a person, and finds another Node.js there, or none (nvm).
 */
export function startOf(
  program: ProgramName,
  source: string,
  home: string,
  interpreter: string = interpreterOf(source, home),
): string {
  const file = `dist/${program}/main.js`;
  const [first = ""] = readFileSync(join(source, file), "utf8").split("\n", 1);
  const flags = first.split(" ").filter((each) => each.startsWith("--"));
  return [interpreter, ...flags, `${home}/${file}`].join(" ");
}

/** The Node.js of a package is installed with the program. Any other stays where it is. */
function interpreterOf(source: string, home: string): string {
  return process.execPath === join(source, "bin/node") ? join(home, "bin/node") : process.execPath;
}

const MARK = "# Written by `paceline install`.";

/** For people, who call a program by its name. */
export function launcherText(start: string): string {
  return `#!/bin/sh\n${MARK}\nexec ${start} "$@"\n`;
}

export function isLauncher(text: string): boolean {
  return text.includes(MARK);
}

/** A unit as it lies in this package, for the place where the program is. */
export function unitText(
  text: string,
  source: string,
  home: string,
  interpreter: string = interpreterOf(source, home),
): string {
  return text
    .replaceAll("/usr/local/bin/pacelined", startOf("daemon", source, home, interpreter))
    .replaceAll("/usr/local/bin/paceline", startOf("cli", source, home, interpreter))
    .replaceAll("/usr/local/lib/paceline/", `${home}/`);
}
