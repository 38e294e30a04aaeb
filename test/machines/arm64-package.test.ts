import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, inject, onTestFinished, test } from "vitest";
import { launchCommand } from "../../src/cli/setup/launch-command.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { spawnBound } from "../../src/tools/lab/at-end.ts";
import { buildPackage } from "./lab/guest-image.ts";
import { eventually, MachineLab } from "./lab/machine-lab.ts";

// QEMU emulates only the package's own programs. The kernel and the tools that they start are the host's.
test("the arm64 package starts an address", async () => {
  const lab = new MachineLab(inject("guestImage"));
  onTestFinished(() => lab.close());
  const { directory } = lab;
  execFileSync("dpkg-deb", ["--extract", buildPackage("arm64", directory), directory]);
  const home = join(directory, "usr/lib/paceline/program");
  const emulated = (program: "cli" | "daemon", options: string) => {
    const command = launchCommand(program, ROOT, home, join(home, "bin/node"));
    return lab.inside(
      "sh",
      "-c",
      `exec qemu-aarch64-static -cpu cortex-a72 -L /usr/aarch64-linux-gnu ${command} --run-dir ${directory}/run ${options}`,
    );
  };
  writeFileSync(join(directory, "key"), `1:${"5a".repeat(32)}\n`, { mode: 0o600 });
  // The emulator does not pass on the socket options for multicast.
  writeFileSync(
    join(directory, "cluster.yaml"),
    `cluster: edge
nodes: { node1: 10.77.0.254 }
messaging: { key-file: ${directory}/key, transport: unicast, advert-interval: 1s }
resources: { vip: { agent: vip, params: { ip: 10.77.0.100/24, link_check: false } } }
`,
  );
  const files = `--config ${directory}/cluster.yaml --state-dir ${directory}/state`;
  spawnBound("ip", emulated("daemon", `--node node1 ${files}`), {
    stdio: ["ignore", "ignore", "inherit"],
  });
  await eventually(async () => {
    expect((await execa("ip", lab.inside("ip", "address"))).stdout).toContain("10.77.0.100/24");
  });
  expect((await execa("ip", emulated("cli", "status"))).stdout).toMatch(/Started +node1/);
});
