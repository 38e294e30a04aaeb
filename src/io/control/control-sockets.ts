import { chmodSync, chownSync, statSync } from "node:fs";
import { errorText } from "../../core/error-text.ts";
import type { Millis } from "../../core/units.ts";
import type { DefinitionVersion } from "../../model/cluster/cib.ts";
import type { AccessSettings } from "../../model/definition/definition.ts";
import type {
  ControlEvent,
  ControlMethod,
  ControlReply,
  ControlRequest,
} from "../../model/reports/control.ts";
import { READ_SOCKET } from "../../wire/control-frame.ts";
import {
  type ControlServer,
  type ControlServerOptions,
  startControlServer,
} from "./control-server.ts";
import { groupId } from "./unix-group.ts";

/** What looks at things and changes nothing. */
const READING: ReadonlySet<ControlMethod> = new Set([
  "status",
  "explain",
  "what-if",
  "timeline",
  "wait",
  "fence-history",
  "config-history",
  "config-show",
]);

const READ_ONLY: ControlReply = {
  ok: false,
  code: "PERMISSION_DENIED",
  message: "your group may view the cluster, but not change it",
  hint: "run this as root (sudo paceline …), or as a member of the group that access: admin-group names",
};

/** Who is connected when his group loses its right may end what he has begun, such as that very change. */
const GRACE_MS: Millis = 60_000;

/** A group that is missing may be made at any time. */
const LOOK_AGAIN_MS: Millis = 5_000;

export interface ControlDoorsOptions extends Pick<ControlServerOptions, "runDir" | "handler"> {
  /** Hides the secrets of a definition from the read group. */
  readonly mask: (text: string) => string;
  readonly onTrouble: (message: string) => void;
  /** Groups that this host does not have. */
  readonly onMissing: (groups: readonly string[]) => void;
}

/**
 * The sockets by which people and programs of this host talk to the daemon. Who may is a matter of the
 * file system: one socket for all that there is, for root and the group that the definition names, and one
 * that only answers questions, for another group. Neither takes room from the other.
 */
export class ControlDoors {
  readonly #all: ControlServer;
  readonly #reading: ControlServer;
  readonly #options: ControlDoorsOptions;
  #access = "{}";
  #again: NodeJS.Timeout | undefined;

  static async open(options: ControlDoorsOptions): Promise<ControlDoors> {
    const { runDir, onTrouble, handler } = options;
    const all = await startControlServer({ runDir, onTrouble, handler });
    const ask = (request: ControlRequest) => answerReader(request, options);
    const reading = { runDir, onTrouble, handler: ask, socket: READ_SOCKET };
    return new ControlDoors(options, all, await startControlServer(reading));
  }

  private constructor(options: ControlDoorsOptions, all: ControlServer, reading: ControlServer) {
    this.#options = options;
    this.#all = all;
    this.#reading = reading;
  }

  publish(event: ControlEvent): void {
    this.#all.publish(event);
    this.#reading.publish(event);
  }

  async close(): Promise<void> {
    await Promise.all([this.#all.close(), this.#reading.close()]);
  }

  /** Lets these groups in, and nobody else but root. */
  async allow(access: AccessSettings): Promise<void> {
    const wanted = JSON.stringify(access);
    if (wanted === this.#access) return;
    this.#access = wanted;
    clearTimeout(this.#again);
    await this.#letIn(access, wanted);
  }

  async #letIn(access: AccessSettings, wanted: string): Promise<void> {
    const doors = [
      [this.#all, access.adminGroup],
      [this.#reading, access.readGroup],
    ] as const;
    const missing: string[] = [];
    for (const [door, group] of doors) {
      const id = group === undefined ? undefined : await groupId(group);
      // The definition has changed again meanwhile.
      if (this.#access !== wanted) return;
      if (group !== undefined && id === undefined) missing.push(group);
      this.#openTo(door, id);
    }
    this.#options.onMissing(missing);
    if (missing.length === 0) return;
    this.#again = setTimeout(() => void this.#letIn(access, wanted), LOOK_AGAIN_MS);
    this.#again.unref();
  }

  /** A file that somebody has removed or locked is no reason to end. */
  #openTo(door: ControlServer, group: number | undefined): void {
    try {
      const before = statSync(door.path);
      const isOpen = (before.mode & 0o060) !== 0;
      if (isOpen && before.gid === group) return;
      if (isOpen) door.sendAwayAfter(GRACE_MS);
      // Never open to the group before.
      chmodSync(door.path, 0o600);
      if (group === undefined) return;
      chownSync(door.path, -1, group);
      chmodSync(door.path, 0o660);
    } catch (error) {
      this.#options.onTrouble(`${door.path}: ${errorText(error)}`);
    }
  }
}

async function answerReader(
  request: ControlRequest,
  { handler, mask }: ControlDoorsOptions,
): Promise<ControlReply> {
  const isReading =
    READING.has(request.method) || (request.method === "attribute" && request.action === "get");
  if (!isReading) return READ_ONLY;
  const reply = await handler(request);
  if (request.method !== "config-show" || !reply.ok) return reply;
  const shown = reply.result as DefinitionVersion;
  return { ok: true, result: { ...shown, text: mask(shown.text) } };
}
