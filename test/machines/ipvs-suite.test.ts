import { expect, inject, onTestFinished, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Guest } from "./lab/guest.ts";
import { MachineLab } from "./lab/machine-lab.ts";
import { MOUNT_SHARE, shareArguments } from "./lab/qemu-arguments.ts";

test("the tests in test/ipvs pass on Debian's kernel", async () => {
  const lab = new MachineLab(inject("guestImage"));
  onTestFinished(() => lab.close());
  const guest = new Guest(lab, 1, shareArguments(ROOT));
  await guest.waitUntilUp();
  const output = await guest.sh(`${MOUNT_SHARE}
    modprobe -a ip_vs ipip ip6_tunnel
    cd /mnt
    export PATH=/usr/lib/paceline/current/bin:$PATH PACELINE_TIER=release NO_COLOR=1
    node node_modules/vitest/vitest.mjs run --configLoader=runner --no-cache test/ipvs`);
  expect(output).toMatch(/Tests +(\d+) passed \(\1\)/);
});
