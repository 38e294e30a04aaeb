import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory, spawnBound } from "../../src/tools/lab/at-end.ts";
import { lacks, optional } from "../support/prerequisites.ts";

/** Debian's user-mode-linux: a kernel that runs as a process, here with the files of this host, read-only. */
const KERNEL = "/usr/bin/linux.uml";

const FILES = [KERNEL, "/usr/sbin/ipvsadm", "/usr/sbin/nginx"];
const hasOwn = existsSync("/proc/net/ip_vs");

test.skipIf(
  lacks(
    optional("a kernel without ip_vs", () => !hasOwn),
    ...FILES,
  ),
)("IPVS is tried in a kernel that has it", { timeout: 3_600_000 }, async () => {
  const scratch = scratchDirectory("paceline-kernel");
  const files = ["rootfstype=hostfs", "root=/dev/root", "ro", `uml_dir=${scratch.path}`];
  const init = [
    `init=${join(ROOT, "test/ipvs/user-mode-init")}`,
    `PACELINE_ROOT=${ROOT}`,
    `PACELINE_NODE=${process.execPath}`,
  ];
  const console = ["con=null", "con0=null,fd:1", "quiet"];
  const kernel = spawnBound(KERNEL, ["mem=1G", ...files, ...console, ...init], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let told = "";
  kernel.stdout!.setEncoding("utf8").on("data", (text: string) => {
    told += text;
    process.stdout.write(text);
  });
  await new Promise((ended) => kernel.once("close", ended));
  scratch.remove();
  expect(told).toContain("the tests ended with 0");
});
