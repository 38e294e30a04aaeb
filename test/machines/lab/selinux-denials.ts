import { expect, test } from "vitest";
import type { Guest } from "./guest.ts";
import { eventually } from "./machine-lab.ts";

/** The domains of the daemon, of root's shell, and of the confined programs that they start. */
const OURS =
  /(initrc|unconfined|systemd_notify|ifconfig|netutils|ping|iptables|postgresql)(_\w+)?_t:|paceline/;

/** Debian's policy also denies some accesses of its own services and of semodule, which do not count. */
function denials(guest: Guest): string[] {
  const all = guest.console.match(/avc: +denied.*/g) ?? [];
  return all.filter((line) => OURS.test(line) && !line.includes('comm="semodule"'));
}

/** Defines the last tests of a file. */
export function testDenials(guests: () => readonly Guest[]): void {
  test("SELinux is enforcing, and has denied paceline nothing", async () => {
    for (const guest of guests()) {
      expect(await guest.sh("getenforce")).toBe("Enforcing");
      expect(denials(guest)).toEqual([]);
    }
  });

  test("a denial would have been seen", async () => {
    const [guest] = guests() as [Guest];
    await guest.sh("systemd-run --wait sh -c 'ip link >/etc/denied' || true");
    await eventually(() => expect(denials(guest).join()).toContain("/etc/denied"));
  });
}
