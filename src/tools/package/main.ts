/** `npm run package`: builds packages that include Node.js, and prints their paths. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Command } from "commander";
import { ROOT } from "../build/checkout.ts";
import { isInstalled } from "../lab/lab-commands.ts";
import { withOwnBytecode } from "./bytecode.ts";
import { buildDeb, DEBIAN_DEFAULTS } from "./debian-package.ts";
import { buildImage, imageFiles } from "./oci-image.ts";
import { FORMAT_TOOLS, FORMATS, type Format, nativeFormat } from "./package-formats.ts";
import { PackagingError } from "./packaging-tools.ts";
import { currentRelease } from "./release.ts";
import { writeChecksums, writeComponents } from "./release-lists.ts";
import { buildRpm, RPM_DEFAULTS } from "./rpm-package.ts";
import { ARCHITECTURES, fetchRuntime, type Runtime } from "./runtime.ts";
import { type PackagedFile, packagedFiles } from "./staged-tree.ts";
import { buildTarball, tarballFiles } from "./tarball-package.ts";

interface Options {
  readonly all?: true;
  readonly arch?: string;
  readonly format?: string;
  readonly output: string;
  readonly quick?: true;
  readonly tagged?: true;
}

interface Builder {
  readonly files: (runtime: Runtime) => PackagedFile[];
  readonly build: typeof buildDeb;
}

const BUILDERS: Readonly<Record<Format, Builder>> = {
  deb: { files: (runtime) => packagedFiles(ROOT, runtime, DEBIAN_DEFAULTS), build: buildDeb },
  rpm: { files: (runtime) => packagedFiles(ROOT, runtime, RPM_DEFAULTS), build: buildRpm },
  tar: { files: tarballFiles, build: buildTarball },
  oci: { files: imageFiles, build: buildImage },
};

function buildPackages({ all, arch, format, output, quick, tagged }: Options): void {
  // An image for another architecture needs an emulator, so --all omits images.
  const formats = select(format ?? (all ? "deb,rpm,tar" : nativeFormat(osRelease())), FORMATS);
  const architectures = select(arch ?? (all ? undefined : process.arch), ARCHITECTURES);
  for (const each of formats) requireTool(each);
  const release = currentRelease(quick === true, tagged);
  const directory = resolve(output);
  // dpkg-deb, rpmbuild and mmdebstrap record this time instead of the present one.
  process.env["SOURCE_DATE_EPOCH"] = String(release.epoch);
  // The modes of the packaged files must not depend on the caller.
  process.umask(0o022);
  for (const architecture of architectures) {
    const runtime = fetchRuntime(architecture);
    mkdirSync(directory, { recursive: true });
    for (const { files, build } of formats.map((each) => BUILDERS[each])) {
      const contents = withOwnBytecode(files(runtime), architecture);
      const work = mkdtempSync(join(tmpdir(), "paceline-package-"));
      try {
        console.log(join(directory, build(release, architecture, contents, work, directory)));
      } finally {
        rmSync(work, { recursive: true, force: true });
      }
    }
    writeComponents(release, architecture, runtime, directory);
  }
  writeChecksums(release, directory);
}

/** Parses a comma-separated list. Without a list, selects all known names. */
function select<Name extends string>(list: string | undefined, known: readonly Name[]): Name[] {
  const names = list?.split(",") ?? known;
  const unknown = names.find((name) => !known.some((each) => each === name));
  if (unknown !== undefined) {
    throw new PackagingError(`"${unknown}" is not one of ${known.join(", ")}`);
  }
  return known.filter((each) => names.includes(each));
}

function osRelease(): string {
  const file = ["/etc/os-release", "/usr/lib/os-release"].find((each) => existsSync(each));
  return file === undefined ? "" : readFileSync(file, "utf8");
}

function requireTool(format: Format): void {
  const { program, source } = FORMAT_TOOLS[format];
  if (isInstalled(program)) return;
  throw new PackagingError(
    `the ${format} format needs ${program}, which is not installed\n` +
      `Install the package ${source}, or choose other formats with --format.`,
  );
}

const command = new Command("npm run package --")
  .description(
    "Builds the package for this machine and prints its path. SHA256SUMS and a list of components are written beside it.",
  )
  .option("--all", "build deb, rpm and tar for all architectures")
  .option("--format <list>", `formats, separated by commas: ${FORMATS.join(", ")}`)
  .option("--arch <list>", `architectures, separated by commas: ${ARCHITECTURES.join(", ")}`)
  .option("--output <directory>", "where to write the packages", join(ROOT, "dist-package"))
  .option("--tagged", "use the version of the release, although the commit has no tag yet")
  .option("--quick", "compress less, for tests");
try {
  buildPackages(command.parse().opts<Options>());
} catch (error) {
  // A system error, such as an unwritable output directory, names its cause and path.
  const isSystemError = error instanceof Error && "syscall" in error;
  if (!(error instanceof PackagingError || isSystemError)) throw error;
  command.error(`error: ${error.message}`);
}
