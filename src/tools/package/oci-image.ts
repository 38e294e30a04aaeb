import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { ROOT } from "../build/checkout.ts";
import { DEBIAN_DEFAULTS } from "./debian-package.ts";
import { packageScript, reproducibleTar, runTool, sha256 } from "./packaging-tools.ts";
import type { Release } from "./release.ts";
import type { Architecture, Runtime } from "./runtime.ts";
import { type PackagedFile, packagedFiles, writeTree } from "./staged-tree.ts";

/** Debian and OCI use the same names. */
const ARCHITECTURE: Readonly<Record<Architecture, string>> = { x64: "amd64", arm64: "arm64" };
const PACKAGES =
  "libatomic1,iproute2,iputils-ping,nftables,conntrack,netbase,procps,ca-certificates,ipmitool,bind9-dnsutils";
const INIT = "/usr/sbin/paceline-container-init";
const NAME = "localhost/paceline:latest";
const MEDIA = "application/vnd.oci.image";

const RUN_SETTINGS = {
  Cmd: [INIT],
  Env: ["PATH=/usr/local/bin:/usr/sbin:/usr/bin", "PACELINE_ADDRESS_LIFETIME=10s"],
  Volumes: { "/var/lib/paceline": {} },
};

export function imageFiles(runtime: Runtime): PackagedFile[] {
  return [
    ...packagedFiles(ROOT, runtime, DEBIAN_DEFAULTS).filter(
      ({ path }) => !/^\/(etc|usr\/lib\/systemd)\//.test(path),
    ),
    { path: INIT, mode: 0o755, content: Buffer.from(packageScript("container-init")) },
  ];
}

/** Builds an image archive in `directory`, and returns its name. It needs no container engine or image registry. */
export function buildImage(
  release: Release,
  architecture: Architecture,
  files: readonly PackagedFile[],
  work: string,
  directory: string,
): string {
  const tree = join(work, "program");
  writeTree(tree, files);
  symlinkSync("program", join(tree, "usr/lib/paceline/current"));
  archive(release, tree, `${tree}.tar`, ["usr"]);
  const base = process.env["PACELINE_IMAGE_BASE"] ?? debianLayer(architecture, work);
  const layers = [base, `${tree}.tar`].map((path) => readFileSync(path));
  const layout = imageLayout(release, architecture, layers);
  writeTree(join(work, "image"), layout);
  const file = `paceline-${release.version}-${ARCHITECTURE[architecture]}.oci.tar`;
  const members = ["oci-layout", "index.json", "manifest.json", "blobs"];
  archive(release, join(work, "image"), join(directory, file), members);
  return file;
}

function archive(release: Release, tree: string, file: string, members: readonly string[]): void {
  runTool("tar", [...reproducibleTar(release), "-cf", file, "-C", tree, ...members]);
}

/** Includes apt, so that a derived image can add agents. */
function debianLayer(architecture: Architecture, work: string): string {
  const file = join(work, "debian.tar");
  runTool("mmdebstrap", [
    ...["--variant=apt", `--include=${PACKAGES}`, `--architectures=${ARCHITECTURE[architecture]}`],
    ...["man", "locale", "info"].map((name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`),
    // mmdebstrap copies these from the build host.
    '--customize-hook=rm -f "$1/etc/hostname" "$1/etc/resolv.conf"',
    ...["trixie", file],
  ]);
  return file;
}

/** The files of the OCI Image Layout Specification, and the `manifest.json` that `docker load` reads. */
function imageLayout(
  { version, date, isQuick }: Release,
  architecture: Architecture,
  tarballs: readonly Buffer[],
): PackagedFile[] {
  const files: PackagedFile[] = [];
  const add = (path: string, content: Buffer) => files.push({ path, mode: 0o644, content });
  const blob = (type: string, content: Buffer) => {
    const entry = {
      mediaType: `${MEDIA}.${type}`,
      digest: digestOf(content),
      size: content.length,
    };
    add(pathOf(entry), content);
    return entry;
  };
  const level = isQuick ? 1 : 6;
  const layers = tarballs.map((each) => blob("layer.v1.tar+gzip", gzipSync(each, { level })));
  const created = new Date(date).toISOString();
  const config = blob(
    "config.v1+json",
    json({
      ...{ created, architecture: ARCHITECTURE[architecture], os: "linux" },
      config: { ...RUN_SETTINGS, Labels: { "org.opencontainers.image.version": version } },
      rootfs: { type: "layers", diff_ids: tarballs.map(digestOf) },
      history: tarballs.map(() => ({ created })),
    }),
  );
  const mediaType = `${MEDIA}.manifest.v1+json`;
  const manifest = blob("manifest.v1+json", json({ schemaVersion: 2, mediaType, config, layers }));
  const annotations = {
    "org.opencontainers.image.ref.name": NAME,
    "io.containerd.image.name": NAME,
  };
  add("oci-layout", json({ imageLayoutVersion: "1.0.0" }));
  add("index.json", json({ schemaVersion: 2, manifests: [{ ...manifest, annotations }] }));
  add(
    "manifest.json",
    json([{ Config: pathOf(config), RepoTags: [NAME], Layers: layers.map(pathOf) }]),
  );
  return files;
}

function json(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}

function digestOf(content: Buffer): string {
  return `sha256:${sha256(content)}`;
}

function pathOf({ digest }: { readonly digest: string }): string {
  return `blobs/${digest.replace(":", "/")}`;
}
