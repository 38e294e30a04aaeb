import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { NEEDRESTART_FILE } from "../../cli/setup/install-steps.ts";
import { ROOT } from "../build/checkout.ts";
import { XZ_LEVEL } from "./package-formats.ts";
import { packageScript, runTool } from "./packaging-tools.ts";
import type { Release } from "./release.ts";
import type { Architecture } from "./runtime.ts";
import { type PackagedFile, writeTree } from "./staged-tree.ts";

export const DEBIAN_DEFAULTS = "/etc/default/paceline";
const ARCHITECTURE: Readonly<Record<Architecture, string>> = { x64: "amd64", arm64: "arm64" };
const DOCS = "/usr/share/doc/paceline";
const SCRIPTS = ["postinst", "prerm", "postrm"] as const;

/** Builds the .deb in `directory`, by way of a tree below `work`; returns its name. */
export function buildDeb(
  release: Release,
  architecture: Architecture,
  files: readonly PackagedFile[],
  work: string,
  directory: string,
): string {
  const all = [...files, ...documents(release)];
  const tree = join(work, "deb");
  writeTree(tree, all);
  const control = join(tree, "DEBIAN");
  mkdirSync(control, { mode: 0o755 });
  const write = (name: string, text: string, mode = 0o644): void => {
    writeFileSync(join(control, name), text);
    chmodSync(join(control, name), mode);
  };
  const size = all.reduce((sum, { content }) => sum + Math.ceil(content.length / 1024), 0);
  write("control", controlText(release, ARCHITECTURE[architecture], size));
  write("conffiles", `${DEBIAN_DEFAULTS}\n${NEEDRESTART_FILE}\n`);
  write("md5sums", all.map(md5Line).join(""));
  for (const name of SCRIPTS) write(name, scriptText(name), 0o755);
  const file = `paceline_${release.version}_${ARCHITECTURE[architecture]}.deb`;
  const compression = release.isQuick ? ["-Znone"] : ["-Zxz", `-z${XZ_LEVEL}`];
  const args = ["--root-owner-group", ...compression, "--build", tree, join(directory, file)];
  runTool("dpkg-deb", args);
  return file;
}

function template(name: string): string {
  return join(ROOT, "src/tools/package/scripts", name);
}

/** A maintainer script (https://www.debian.org/doc/debian-policy/ch-maintainerscripts.html). */
function scriptText(name: (typeof SCRIPTS)[number]): string {
  return `#!/bin/sh\nset -e\n\n${packageScript("functions.sh")}\n${packageScript(name)}`;
}

function controlText(release: Release, architecture: string, size: number): string {
  return `Package: paceline
Version: ${release.version}
Architecture: ${architecture}
Maintainer: ${release.maintainer}
Installed-Size: ${size}
Depends: libatomic1, libc6 (>= 2.28), libgcc-s1 | libgcc1, libstdc++6 (>= 5), iproute2
Recommends: iputils-arping, ndisc6, conntrack, netbase
Suggests: resource-agents, fence-agents, ipmitool, nftables, ipvsadm
Section: admin
Priority: optional
Description: cluster resource manager
 Keeps virtual IPs and services running on the healthy machines of a small
 cluster: one daemon per machine, one YAML file, one command.
 .
 Includes its own Node.js runtime.
`;
}

function md5Line({ path, content }: PackagedFile): string {
  return `${createHash("md5").update(content).digest("hex")}  ${path.slice(1)}\n`;
}

function documents(release: Release): PackagedFile[] {
  const changes = `paceline (${release.version}) unstable; urgency=medium

  * Built from ${release.commit}.

 -- ${release.maintainer}  ${release.date}
`;
  return [
    { path: `${DOCS}/changelog.gz`, mode: 0o644, content: gzipSync(changes, { level: 9 }) },
    { path: `${DOCS}/copyright`, mode: 0o644, content: Buffer.from(COPYRIGHT) },
    {
      path: "/usr/share/lintian/overrides/paceline",
      mode: 0o644,
      content: readFileSync(template("lintian-overrides")),
    },
  ];
}

const COPYRIGHT = `paceline is under the Apache License, version 2.0:
/usr/share/common-licenses/Apache-2.0

Copyright 2026 the authors of paceline

Node.js, /usr/lib/paceline/program/bin/node, is under the licenses in LICENSE.node.gz beside this
file. The licenses of the bundled npm packages are in THIRD-PARTY-LICENSES.gz.
`;
