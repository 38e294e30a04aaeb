import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The two programs, by their folders. */
export type ProgramName = "cli" | "daemon";

/**
 * The command line that starts a program in `home`: interpreter, flags and entry file. It names the
 * current interpreter, because a service's PATH may lead to a different Node.js or to none (nvm).
 */
export function launchCommand(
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
  return text
    .replaceAll("/usr/local/bin/pacelined", launchCommand("daemon", source, home, interpreter))
    .replaceAll("/usr/local/bin/paceline", launchCommand("cli", source, home, interpreter))
    .replaceAll("/usr/local/lib/paceline/", `${home}/`);
}
