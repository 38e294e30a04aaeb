import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { ACCEPTANCE_NEEDS, testInstalledPackage } from "../acceptance/acceptance-steps.ts";
import { lacks } from "../support/prerequisites.ts";
import type { Guest } from "./lab/guest.ts";
import { bareImage } from "./lab/guest-image.ts";
import { GuestRoom } from "./lab/guest-room.ts";
import { testDenials } from "./lab/selinux-denials.ts";

describe.skipIf(lacks(...ACCEPTANCE_NEEDS))("the .deb with SELinux enforcing", () => {
  let room: GuestRoom;
  testInstalledPackage(async () => {
    room = new GuestRoom(bareImage("selinux"));
    // The package has this file too, but the test also installs a release that lacks it.
    const policy = readFileSync(join(ROOT, "etc/examples/paceline.cil"), "utf8");
    const prepare = async (guest: Guest): Promise<void> => {
      await guest.waitUntilUp();
      await guest.write("paceline.cil", policy);
      await guest.sh("semodule --install paceline.cil; rm paceline.cil; sync");
    };
    await Promise.all(room.guests.map(prepare));
    return room;
  });
  testDenials(() => room.guests);
});
