import { copyFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { bundledPackages } from "../build/licenses.ts";
import { XZ_LEVEL } from "./package-formats.ts";
import { packageScript, runTool } from "./packaging-tools.ts";
import type { Release } from "./release.ts";
import type { Architecture } from "./runtime.ts";
import { type PackagedFile, writeTree } from "./staged-tree.ts";

export const RPM_DEFAULTS = "/etc/sysconfig/paceline";
const ARCHITECTURE: Readonly<Record<Architecture, string>> = { x64: "x86_64", arm64: "aarch64" };

/** Builds the .rpm in `directory`, by way of a tree below `work`; returns its name. */
export function buildRpm(
  release: Release,
  architecture: Architecture,
  files: readonly PackagedFile[],
  work: string,
  directory: string,
): string {
  const top = join(work, "rpm");
  const tree = join(top, "tree");
  writeTree(tree, files);
  const spec = join(top, "paceline.spec");
  writeFileSync(spec, specText(release, files, tree));
  const machine = ARCHITECTURE[architecture];
  const args = ["-bb", "--quiet", "--target", machine, "--define", `_topdir ${top}`, spec];
  runTool("rpmbuild", args);
  const built = join(top, "RPMS", machine);
  const [file = ""] = readdirSync(built);
  mkdirSync(directory, { recursive: true });
  copyFileSync(join(built, file), join(directory, file));
  return file;
}

/** https://rpm-software-management.github.io/rpm/manual/spec.html; $1: how many will be installed. */
function specText(release: Release, files: readonly PackagedFile[], tree: string): string {
  const functions = packageScript("functions.sh");
  // In a spec a percent sign begins a macro.
  const script = (text: string): string => `${functions}\n${text}`.replaceAll("%", "%%");
  // The licenses of paceline and Node.js come first.
  const licenses = new Set([
    "Apache-2.0",
    "MIT",
    ...bundledPackages().map(({ license }) => license),
  ]);
  return `# The tree is complete: nothing is compiled, stripped or compressed again.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _buildhost reproducible
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
%global _binary_payload ${release.isQuick ? "w1.gzdio" : `w${XZ_LEVEL}T.xzdio`}
Name: paceline
Version: ${release.version}
Release: 1
Summary: Cluster resource manager
License: ${[...licenses].join(" and ")}
AutoReqProv: no
Requires: /bin/sh, coreutils, grep, systemd >= 239, iproute
Requires: libc.so.6(GLIBC_2.28)(64bit), libstdc++.so.6()(64bit), libgcc_s.so.1()(64bit)
Requires: libatomic.so.1()(64bit)
Recommends: iputils, perl-interpreter, conntrack-tools
Suggests: resource-agents, fence-agents-all, nftables, ipvsadm

%description
Keeps virtual IPs and services running on the healthy machines of a small
cluster: one daemon per machine, one YAML file, one command.
Includes its own Node.js runtime.

%install
cp -a ${tree}/. %{buildroot}/

%post
${script(packageScript("rpm-post"))}

%preun
${script(`if [ "$1" -eq 0 ]; then stop_for_good; fi`)}

%postun
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi

%files
${ownDirectories(files)
  .map((path) => `%dir "${path}"`)
  .join("\n")}
${files.map(({ path }) => (path.startsWith("/etc/") ? `%config(noreplace) ${path}` : `"${path}"`)).join("\n")}
`;
}

/** Removed with the package once they are empty: rpm leaves every directory that is in no package. */
function ownDirectories(files: readonly PackagedFile[]): string[] {
  const above = (path: string): string[] => (path === "/" ? [] : [...above(dirname(path)), path]);
  const all = files.flatMap(({ path }) => above(dirname(path)));
  return [...new Set(all)].filter((path) => /^\/usr\/(lib\/ocf|.*\/paceline)(\/|$)/.test(path));
}
