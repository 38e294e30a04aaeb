import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Definition } from "../../model/definition/definition.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import { listedAddresses } from "../../model/definition/vip-addresses.ts";
import { parseIpWithPrefix } from "../../model/network/ip-literal.ts";
import { stepList } from "../../views/format/step-list.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { importKeepalivedCommand } from "../import/import-keepalived.ts";
import { type AdoptingHost, optionOf, pathFor, untilEnded } from "./adopting-host.ts";
import {
  type FormerManager,
  type ImportInputs,
  STOP_PACELINE,
  type StateItem,
} from "./former-manager.ts";

const UNIT = "keepalived.service";
const DROP_IN = `run/systemd/system/${UNIT}.d/zz-paceline-adopt.conf`;

/** systemd must not restart keepalived, clean up after it, or kill services that its scripts started. */
const LEAVE_ALONE = "[Service]\nRestart=no\nKillMode=process\nExecStop=\nExecStopPost=\n";

const MANUAL_STEPS = [
  "paceline import keepalived NAME=FILE ... -o cluster.yaml",
  "on every node: install that file and one shared key in /etc/paceline",
  "on the backups, then on the master: systemctl disable --now keepalived",
  "on every node: systemctl enable --now paceline",
];

export class FormerKeepalived implements FormerManager {
  readonly name = "keepalived";
  readonly units = [UNIT];
  readonly releaseText = "kill and disable keepalived, which leaves its addresses up";
  readonly wayBack = [
    ...STOP_PACELINE,
    "with virtual_routes or virtual_rules: delete the copies that paceline added",
    "on every node, those with addresses first: systemctl enable --now keepalived\n(it removes the addresses until its election ends, after about three advert_int)",
  ];
  readonly #host: AdoptingHost;

  constructor(host: AdoptingHost) {
    this.#host = host;
  }

  isRunning(): boolean {
    return this.#host.processes(this.name).length > 0;
  }

  async importTo(context: CliContext, { files, ...options }: ImportInputs) {
    const [found] = this.#host.processes(this.name);
    // keepalived selects `@host` lines by this name.
    const name = optionOf(found, "i", "config-id") ?? this.#host.identity().name.split(".")[0];
    const file = optionOf(found, "f", "use-file") ?? "/etc/keepalived/keepalived.conf";
    const others = files.filter((each) => !each.startsWith(`${name}=`));
    if (others.length === 0 || others.some((each) => !each.includes("="))) {
      throw usageError(
        `keepalived runs here with ${file}, but the files of the other hosts are needed too`,
        `copy them here, then run: paceline adopt HOST=FILE --address ${name}=ADDRESS --address HOST=ADDRESS`,
      );
    }
    const own = others.length === files.length ? [`${name}=${pathFor(found, file)}`] : [];
    return importKeepalivedCommand(context, [...own, ...files], options);
  }

  async checkAdoptable(definition?: Definition): Promise<void> {
    const reason = this.#obstacle(definition);
    if (reason === undefined) return;
    const hint = `switch over by hand, with a short outage:\n${stepList(MANUAL_STEPS).trimEnd()}`;
    throw new CliError("ADOPT_REFUSED", `keepalived cannot be adopted: ${reason}`, hint);
  }

  #obstacle(definition: Definition | undefined): string | undefined {
    const found = this.#host.processes(this.name);
    if (new Set(found.map((each) => optionOf(each, "f", "use-file"))).size > 1) {
      return "it runs more than once here, with different files";
    }
    if (this.#host.hasSystemd && found.some(({ unit }) => unit !== UNIT)) {
      return `it runs outside ${UNIT}, so something else could start it again`;
    }
    if (definition === undefined) return undefined;
    if ((definition.services ?? []).length > 0) {
      return "the connections of a virtual_server cannot be transferred from IPVS";
    }
    const hasMac = paramValues(definition, "virtual_mac").some(({ values }) => values.length > 0);
    return hasMac ? "the interface of use_vmac must be created again" : undefined;
  }

  async active(definition: Definition, node: string) {
    return this.#held(definition).map((resource) => ({ resource, node, role: "Started" }));
  }

  async state(): Promise<StateItem[]> {
    return [];
  }

  mustEndLast(definition: Definition): boolean {
    return this.isRunning() && this.#held(definition).length > 0;
  }

  #held(definition: Definition): string[] {
    const own = new Set(this.#host.identity().addresses.map(addressKey));
    return paramValues(definition, "ip")
      .filter(({ values }) => values.flatMap(listedAddresses).some((ip) => own.has(addressKey(ip))))
      .map(({ id }) => id);
  }

  async prepare(): Promise<void> {
    // keepalived has no maintenance mode.
  }

  async release(waitForTurn: () => Promise<void>): Promise<void> {
    const host = this.#host;
    if (!host.hasSystemd) return await this.#kill(waitForTurn);
    const dropIn = join(host.root, DROP_IN);
    mkdirSync(dirname(dropIn), { recursive: true });
    writeFileSync(dropIn, LEAVE_ALONE);
    try {
      await host.run("systemctl", "daemon-reload");
      await this.#kill(waitForTurn);
      await host.run("systemctl", "disable", "--now", UNIT);
      // This fails if systemd has already unloaded the unit.
      await host.run("systemctl", "reset-failed", UNIT).catch(() => undefined);
    } finally {
      rmSync(dropIn, { force: true });
      await host.run("systemctl", "daemon-reload");
    }
  }

  /**
   * A normal stop removes the addresses and runs notify_stop. So does a child that outlives its parent, and a
   * parent replaces a dead child. All processes are therefore frozen first. They cannot be killed at the same
   * instant, so the children go first: the kernel resumes a process group when it is orphaned.
   */
  async #kill(waitForTurn: () => Promise<void>): Promise<void> {
    await waitForTurn();
    const found = this.#host.processes(this.name);
    const isChild = (parent: number) => Number(found.some(({ pid }) => pid === parent));
    const ordered = found.toSorted((a, b) => isChild(b.parent) - isChild(a.parent));
    for (const { pid } of ordered) this.#host.signal(pid, "SIGSTOP");
    for (const { pid } of ordered) this.#host.signal(pid, "SIGKILL");
    await untilEnded(this.#host, this.name);
  }
}

function addressKey(text: string): string {
  return parseIpWithPrefix(text)?.ip.bytes.join(".") ?? text;
}

function paramValues({ policy }: Definition, name: string) {
  return policy.resources.flatMap(primitivesIn).map(({ id, params }) => ({
    id,
    values: params.flatMap(({ values }) => values.get(name) ?? []),
  }));
}
