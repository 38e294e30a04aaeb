import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { programFiles } from "../../src/cli/commands/install-steps.ts";
import { ROOT } from "../support/lab-commands.ts";
import { withOwnBytecode } from "./bytecode.ts";
import { buildDeb, DEBIAN_DEFAULTS } from "./debian-package.ts";
import { type Release, releaseOf } from "./release.ts";
import { buildRpm, RPM_DEFAULTS } from "./rpm-package.ts";
import { ARCHITECTURES, type Architecture, fetchRuntime, type Runtime } from "./runtime.ts";
import { packagedFiles, writeTree } from "./staged-tree.ts";

const FORMATS = ["deb", "rpm", "tar"] as const;
type Format = (typeof FORMATS)[number];

/** `npm run package`: packages with all that paceline needs, in dist-package. */
function main(): void {
  const { values } = parseArgs({
    options: {
      arch: { type: "string" },
      format: { type: "string", default: FORMATS.join(",") },
      output: { type: "string", default: join(ROOT, "dist-package") },
      quick: { type: "boolean", default: false },
    },
  });
  const release = releaseOf(ROOT, values.quick);
  const directory = resolve(values.output);
  mkdirSync(directory, { recursive: true });
  // The programs, of which the manual pages are made, look for their version two levels above.
  copyFileSync(join(ROOT, "package.json"), join(ROOT, "dist-test/package.json"));
  for (const architecture of chosen(values.arch ?? ARCHITECTURES.join(","), ARCHITECTURES)) {
    const runtime = runtimeOf(architecture);
    if (runtime === undefined) {
      // Packages for other machines than this one are made where that is possible, or when asked for.
      if (values.arch !== undefined || architecture === process.arch) process.exitCode = 1;
      continue;
    }
    for (const format of chosen(values.format, FORMATS)) {
      const file = build(format, release, architecture, runtime, directory);
      const megabytes = (statSync(join(directory, file)).size / 1e6).toFixed(1);
      console.log(`${join(directory, file)}: ${megabytes} MB, with Node.js ${runtime.version}`);
    }
  }
}

function runtimeOf(architecture: Architecture): Runtime | undefined {
  try {
    return fetchRuntime(architecture);
  } catch (error) {
    console.error(`no packages for ${architecture}: ${(error as Error).message}`);
    return undefined;
  }
}

function chosen<Name extends string>(given: string, known: readonly Name[]): Name[] {
  const names = given.split(",");
  const unknown = names.find((name) => !known.some((each) => each === name));
  if (unknown !== undefined) throw new Error(`${unknown} is none of ${known.join(", ")}`);
  return known.filter((each) => names.includes(each));
}

function build(
  format: Format,
  release: Release,
  architecture: Architecture,
  runtime: Runtime,
  directory: string,
): string {
  const work = mkdtempSync(join(tmpdir(), "paceline-package-"));
  try {
    if (format === "tar") return buildTarball(release, architecture, runtime, work, directory);
    const [make, defaults] =
      format === "deb" ? [buildDeb, DEBIAN_DEFAULTS] : [buildRpm, RPM_DEFAULTS];
    const files = withOwnBytecode(packagedFiles(ROOT, runtime, defaults), architecture);
    return make(release, architecture, files, work, directory);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** For any other distribution: `./paceline install` copies it to its place. */
function buildTarball(
  release: Release,
  architecture: Architecture,
  runtime: Runtime,
  work: string,
  directory: string,
): string {
  const name = `paceline-${release.version}-linux-${architecture}`;
  const launcher = `#!/bin/sh
here=$(dirname "$(readlink -f "$0")")
exec "$here/bin/node" --max-semi-space-size=2 "$here/dist/cli/main.js" "$@"
`;
  const files = [
    ...programFiles(ROOT, ""),
    { path: "/bin/node", mode: 0o755, content: runtime.binary },
    { path: "/bin/LICENSE", mode: 0o644, content: runtime.license },
    { path: "/paceline", mode: 0o755, content: Buffer.from(launcher) },
  ];
  writeTree(join(work, name), withOwnBytecode(files, architecture));
  const file = `${name}.tar.${release.isQuick ? "gz" : "xz"}`;
  const args = ["--owner=0", "--group=0", "-caf", join(directory, file), "-C", work, name];
  execFileSync("tar", args, { stdio: "inherit" });
  return file;
}

main();
