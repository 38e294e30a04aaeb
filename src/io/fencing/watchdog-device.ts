import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { basename } from "node:path";
import { errorText } from "../../core/error-text.ts";
import type { Millis } from "../../core/units.ts";
import type { WatchdogOrder } from "../../fencing/self-fence.ts";
import type { WatchdogState } from "../../model/cluster/watchdog.ts";
import type { WatchdogFinding } from "../../model/cluster/watchdog-finding.ts";
import { OWN_AGENT_DIR } from "../agents/agent-lookup.ts";
import { SupervisedScript } from "../agents/supervised-script.ts";
import { runBlocking } from "../process/start-process.ts";

export interface WatchdogOptions {
  /**
   * A device path, `none`, `software` (kills the daemon, so that the guardian stops all resources),
   * `software-reboot` (also resets the machine), or `auto` (hardware if present, otherwise
   * software).
   */
  readonly use: string;
  readonly runDir: string;
  /** The sysrq trigger that resets the machine. */
  readonly sysrqFile?: string;
  readonly onState: (state: WatchdogState) => void;
}

const HARDWARE = "/dev/watchdog";
const SYSRQ = "/proc/sysrq-trigger";

/** The time that the software watchdog needs to reset the machine after it expires. */
const RESET_MS: Millis = 300;

interface Dog {
  feed(): void;
  /** Allows `ms` for a daemon restart that the other nodes wait for. */
  restart?(ms: Millis): void;
  /** The sysrq trigger, if this watchdog may reset the machine through one. */
  readonly trigger: string | undefined;
  /** Disarms the watchdog. */
  release(): void;
}

/** This node's hardware or software watchdog. Nothing is opened until it is armed. */
export class WatchdogDevice {
  readonly #options: WatchdogOptions;
  #dog: Dog | undefined;
  #keepsDeadline = false;

  constructor(options: WatchdogOptions) {
    this.#options = options;
  }

  obey(order: WatchdogOrder): void {
    if (order.kind === "feed") this.#feed();
    else if (order.kind === "keep-deadline") this.#keepsDeadline = true;
    else if (order.kind === "reset") this.#reset();
    else {
      this.#release();
      if (order.kind === "arm") this.#arm(order.fireMs);
      else this.#say("none", 0, { code: "NOT_ARMED" });
    }
  }

  /** Announces that a new daemon will replace this one within `ms`. Has no effect on hardware. */
  expectRestart(ms: Millis): void {
    if (!this.#keepsDeadline) this.#dog?.restart?.(ms);
  }

  /** "b" reboots without syncing or unmounting anything. */
  #reset(): void {
    try {
      if (this.#dog?.trigger !== undefined) writeFileSync(this.#dog.trigger, "b\n");
    } catch {
      // The watchdog is no longer fed, and resets the machine when it expires.
    }
  }

  #release(): void {
    try {
      this.#dog?.release();
    } catch (error) {
      this.#say("none", 0, { code: "NOT_FED", detail: errorText(error) });
    }
    this.#dog = undefined;
  }

  #feed(): void {
    try {
      this.#dog?.feed();
    } catch (error) {
      this.#say("none", 0, { code: "NOT_FED", detail: errorText(error) });
    }
  }

  #arm(fireMs: Millis): void {
    const { use } = this.#options;
    const path = use === "auto" ? HARDWARE : use;
    try {
      if (use === "none") this.#say("none", 0, { code: "SWITCHED_OFF" });
      else if (use.startsWith("software") || (use === "auto" && !existsSync(HARDWARE))) {
        this.#armSoftware(fireMs, use === "software-reboot");
      } else this.#armHardware(path, fireMs);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EBUSY")
        this.#say("none", 0, { code: "BUSY", path });
      else this.#say("none", 0, { code: "UNUSABLE", path, detail: errorText(error) });
    }
  }

  #armHardware(path: string, fireMs: Millis): void {
    const isDevice = statSync(path).isCharacterDevice();
    const isOfKernel = isDevice && /^\/dev\/watchdog\d*$/.test(realpathSync(path));
    const actual = isDevice ? setTimeoutOf(path, fireMs) : fireMs;
    const handle = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
    this.#dog = {
      trigger: this.#options.sysrqFile ?? (isOfKernel ? SYSRQ : undefined),
      feed: () => writeSync(handle, "\n"),
      release: () => {
        // Without this "magic close", the watchdog keeps running.
        try {
          writeSync(handle, "V");
        } finally {
          closeSync(handle);
        }
      },
    };
    this.#dog.feed();
    if (actual === undefined) {
      this.#release();
      throw new Error("neither wdctl nor sysfs reports its timeout");
    }
    this.#say("hardware", actual, { code: "HARDWARE", path, afterMs: actual });
  }

  #armSoftware(fireMs: Millis, reboots: boolean): void {
    const { runDir, sysrqFile = SYSRQ } = this.#options;
    const token = `${process.pid}.${process.hrtime.bigint()}`;
    writeFileSync(`${runDir}/watchdog.token`, `${token}\n`, { mode: 0o600 });
    const script = `${OWN_AGENT_DIR}/lib/bash/watchdog`;
    const args = [script, runDir, token, String(Math.floor(fireMs / 10)), String(process.pid)];
    let fedAt = performance.now();
    const dog = new SupervisedScript({
      name: "software watchdog",
      command: () => ["/bin/bash", ...args, ...(reboots ? [sysrqFile] : [])],
      onStart: () => {
        // The other nodes count from the last feeding, so a replacement must not extend the deadline.
        dog.send([`unfed ${Math.floor((performance.now() - fedAt) / 10)}`]);
        this.#sayArmed(fireMs, reboots);
      },
      onLost: (detail) => this.#say("none", 0, { code: "PROCESS_GONE", detail }),
    });
    this.#dog = {
      feed: () => {
        fedAt = performance.now();
        dog.send(["feed"]);
      },
      trigger: reboots ? sysrqFile : undefined,
      restart: (ms) => dog.send([`restart ${Math.floor(ms / 10)}`]),
      release: () => dog.release(),
    };
    dog.start();
  }

  #sayArmed(fireMs: Millis, reboots: boolean): void {
    if (reboots) {
      this.#say("software", fireMs + RESET_MS, { code: "PROCESS_RESETS", afterMs: fireMs });
    } else {
      const finding = { code: "PROCESS_STOPS", afterMs: fireMs } as const;
      this.#options.onState({ how: "software", proves: false, fireMs, finding });
    }
  }

  #say(how: WatchdogState["how"], fireMs: Millis, finding: WatchdogFinding): void {
    this.#options.onState({ how, proves: fireMs > 0, fireMs, finding });
  }
}

/**
 * Requests a timeout and returns the one that the hardware has set, if that can be
 * determined. A driver outside the kernel's watchdog core has no sysfs entry (ipmi_watchdog.c
 * registers a plain misc device), but wdctl then queries the device (util-linux, wdctl.c,
 * read_watchdog_from_device).
 */
function setTimeoutOf(path: string, fireMs: Millis): Millis | undefined {
  wdctl("--settimeout", String(Math.floor(fireMs / 1_000)), path);
  const seconds = /^Timeout:\s+(\d+)/m.exec(wdctl(path))?.[1];
  if (seconds !== undefined) return Number(seconds) * 1_000;
  const name = basename(path) === "watchdog" ? "watchdog0" : basename(path);
  const file = `/sys/class/watchdog/${name}/timeout`;
  return existsSync(file) ? Number(readFileSync(file, "utf8")) * 1_000 : undefined;
}

/** Returns an empty string if wdctl is missing or fails. */
function wdctl(...args: readonly string[]): string {
  try {
    const env = { ...process.env, LC_ALL: "C" };
    return runBlocking(["wdctl", ...args], { env, timeout: 2_000 }).toString();
  } catch {
    return "";
  }
}
