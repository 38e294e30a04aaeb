/** The global set-up of this tier: builds the guests' image with the package of this checkout. */
import assert from "node:assert";
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { TestProject } from "vitest/node";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../../src/tools/lab/at-end.ts";
import { canMakeNamespaces } from "../../../src/tools/lab/lab-commands.ts";
import { commandLines } from "../../support/manual-blocks.ts";
import { Guest } from "./guest.ts";
import { eventually, type GuestImage, MachineLab } from "./machine-lab.ts";
import { MOUNT_SHARE, shareArguments } from "./qemu-arguments.ts";

declare module "vitest" {
  interface ProvidedContext {
    guestImage: GuestImage;
  }
}

/** build-image.sh describes them. */
type ImageKind = "cluster" | "apparmor" | "selinux";

const CACHE = join(ROOT, "node_modules/.cache/paceline-machines");
const BUILD_IMAGE = join(ROOT, "test/machines/lab/build-image.sh");

const HOST_PACKAGES = [
  ...["qemu-system-x86", "qemu-utils", "qemu-user-static", "mmdebstrap"],
  ...["libstdc++6-arm64-cross", "libatomic1-arm64-cross"],
  ...["openipmi", "openssh-client", "iproute2", "python3", "e2fsprogs", "systemd"],
];

export async function setup(project: TestProject): Promise<() => void> {
  requireHost();
  const scratch = scratchDirectory("paceline-image");
  project.provide("guestImage", await prepareImage("cluster", scratch.path));
  return scratch.remove;
}

/** Makes an image that has the package of this checkout. Its disk is in the directory. */
export async function prepareImage(kind: ImageKind, directory: string): Promise<GuestImage> {
  const bare = bareImage(kind);
  const image = { ...bare, disk: join(directory, "installed.qcow2") };
  await installPackage(bare, image.disk);
  return image;
}

/** An image without paceline. */
export function bareImage(kind: ImageKind): GuestImage {
  const base = baseImage(kind);
  return { base, disk: join(base, "root.img"), ...(kind !== "cluster" && { security: kind }) };
}

function requireHost(): void {
  const missing = HOST_PACKAGES.filter((name) => {
    const { stdout } = spawnSync("dpkg-query", ["--status", name], { encoding: "utf8" });
    return !stdout?.includes("ok installed");
  });
  if (missing.length > 0) {
    throw new Error(
      `this tier needs more packages: apt install --no-install-recommends ${missing.join(" ")}`,
    );
  }
  if (process.arch !== "x64" || !canMakeNamespaces() || !existsSync("/dev/net/tun")) {
    throw new Error(
      "this tier needs root on an x86-64 host with network namespaces and /dev/net/tun",
    );
  }
}

/** The image is built again when its script changes. */
function baseImage(kind: ImageKind): string {
  const version = createHash("sha256").update(readFileSync(BUILD_IMAGE)).digest("hex").slice(0, 12);
  const directory = join(CACHE, `${kind}-${version}`);
  if (existsSync(join(directory, "root.img"))) return directory;
  execFileSync(BUILD_IMAGE, [directory, kind], { stdio: "inherit" });
  for (const old of readdirSync(CACHE)) {
    if (!old.endsWith(version) && existsSync(join(CACHE, old, "root.img")))
      rmSync(join(CACHE, old), { recursive: true });
  }
  return directory;
}

/** Runs the README's command once, in a guest whose disk all others start from. */
async function installPackage(bare: GuestImage, disk: string): Promise<void> {
  const lab = new MachineLab(bare);
  try {
    const guest = new Guest(lab, 5, shareArguments(lab.directory), 1);
    buildPackage("x64", lab.directory);
    const readme = commandLines(readFileSync(join(ROOT, "README.md"), "utf8"));
    const install = readme.find((line) => line.startsWith("apt install"));
    await guest.waitUntilUp();
    await guest.sh(
      `${MOUNT_SHARE}\ncd /mnt\n${install}\n: >/etc/machine-id\nsystemctl poweroff --no-block`,
    );
    await eventually(() => assert(!guest.isOn, "the guest does not shut down"));
    copyFileSync(guest.file("qcow2"), disk);
  } finally {
    lab.close();
  }
}

/** Returns the path of the .deb. */
export function buildPackage(architecture: string, directory: string): string {
  const options = ["--quick", "--format", "deb", "--arch", architecture, "--output", directory];
  const program = join(ROOT, "dist/tools/package/main.js");
  return execFileSync(process.execPath, [program, ...options], { encoding: "utf8" }).trim();
}
