import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { isIPv4 } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { WallTime } from "../../core/units.ts";
import { attribute, children, descendants, type XmlElement } from "../../core/xml/xml-element.ts";
import { readXml } from "../../core/xml/xml-reader.ts";
import { readCib } from "../../interop/cib/cib-reader.ts";
import { ownNode } from "../../io/host/own-node.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { importCibCommand } from "../import/import-cib.ts";
import { readCorosync } from "../import/imported-corosync.ts";
import { type AdoptingHost, optionOf, pathFor, untilEnded } from "./adopting-host.ts";
import {
  type FormerManager,
  type ImportInputs,
  STOP_PACELINE,
  type StateItem,
} from "./former-manager.ts";
import {
  refuseBooth,
  refuseDrbdFence,
  refuseDrbdSettings,
  refuseOtherKeys,
  refuseSbd,
} from "./pacemaker-refusals.ts";
import { type LiveCib, lostMoves, pacemakerState } from "./pacemaker-state.ts";

const MAINTENANCE = ["crm_attribute", "--name", "maintenance-mode", "--update"] as const;

export class FormerPacemaker implements FormerManager {
  readonly name = "pacemaker";
  readonly units = ["pacemaker.service", "corosync.service"];
  readonly releaseText = "put Pacemaker in maintenance mode, then stop and disable it and corosync";
  readonly wayBack = [
    ...STOP_PACELINE,
    "with DRBD: restore Pacemaker's handlers on every node, while both copies are UpToDate",
    "on every node: systemctl enable --now corosync pacemaker",
    `when crm_mon shows all nodes and resources: ${MAINTENANCE.join(" ")} false`,
  ];
  readonly #host: AdoptingHost;

  constructor(host: AdoptingHost) {
    this.#host = host;
  }

  isRunning(): boolean {
    // The controller survives a crash of pacemakerd. The kernel truncates its name.
    return ["pacemakerd", "pacemaker-contr"].some((name) => this.#host.processes(name).length > 0);
  }

  async importTo(context: CliContext, { files, ...options }: ImportInputs) {
    if (files.length > 0) throw usageError("HOST=FILE applies only to keepalived", "leave it out");
    const [found] = this.#host.processes("corosync");
    const corosync = pathFor(
      found,
      optionOf(found, "c", "config") ?? "/etc/corosync/corosync.conf",
    );
    const directory = mkdtempSync(join(tmpdir(), "paceline-adopt-"));
    try {
      const file = join(directory, "cib.xml");
      writeFileSync(file, await this.#host.run("cibadmin", "--query"));
      const live = { hostAddresses: await this.#hostAddresses(context, corosync) };
      return await importCibCommand(context, file, { ...options, corosync, live });
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  async checkAdoptable(definition?: Definition): Promise<void> {
    const host = this.#host;
    const cib = this.isRunning() ? await this.#cib() : undefined;
    refuseSbd(host, cib);
    if (cib !== undefined) {
      refuseBooth(cib);
      refuseDrbdFence(cib.definition);
    }
    if (definition === undefined) return;
    refuseDrbdFence(definition.policy);
    await refuseDrbdSettings(host, definition);
    const node = ownNode(definition, host.identity());
    if (cib !== undefined && node !== undefined) refuseOtherKeys(host, cib, definition, node);
  }

  async active() {
    return (await this.#resources())
      .filter((each) => !attribute(each, "resource_agent")?.startsWith("stonith:"))
      .flatMap((each) =>
        children(each, "node").map((node) => ({
          resource: (attribute(each, "id") ?? "").replace(/:\d+$/, ""),
          node: attribute(node, "name") ?? "",
          role: attribute(each, "role") ?? "",
        })),
      );
  }

  async state({ policy }: Definition, node: string, now: WallTime): Promise<StateItem[]> {
    return pacemakerState(await this.#cib(), policy, node, now);
  }

  async lostState({ policy }: Definition, now: WallTime): Promise<string[]> {
    return this.isRunning() ? lostMoves((await this.#cib()).definition, policy, now) : [];
  }

  mustEndLast(): boolean {
    return false;
  }

  async prepare(): Promise<void> {
    await this.#host.run(...MAINTENANCE, "true");
    await this.#host.run("crm_resource", "--wait");
    // A node that booted into Pacemaker from now on could fence the peers that have left it.
    if (this.#host.hasSystemd) await this.#host.run("systemctl", "disable", ...this.units);
  }

  async release(waitForTurn: () => Promise<void>): Promise<void> {
    await waitForTurn();
    if (this.isRunning()) await this.#requireUnmanaged();
    await this.#stop("pacemaker", "pacemakerd");
    await untilEnded(this.#host, "pacemaker-contr");
    await this.#stop("corosync", "corosync");
  }

  async #requireUnmanaged(): Promise<void> {
    const resources = await this.#resources();
    const managed = resources.find((each) => attribute(each, "managed") !== "false");
    if (managed === undefined) return;
    throw new CliError(
      "ADOPT_STEP",
      `Pacemaker still manages ${attribute(managed, "id")}, and would stop it`,
      "check that nothing overrides its maintenance-mode, then run paceline adopt again",
    );
  }

  async #stop(unit: string, name: string): Promise<void> {
    const host = this.#host;
    if (host.hasSystemd) await host.run("systemctl", "disable", "--now", unit);
    for (const { pid } of host.processes(name)) host.signal(pid, "SIGTERM");
    await untilEnded(host, name);
  }

  async #cib(): Promise<LiveCib> {
    const { definition, status } = readCib(await this.#host.run("cibadmin", "--query"));
    if (definition !== undefined && status !== undefined) return { definition, status };
    throw new CliError(
      "ADOPT_STEP",
      "cibadmin did not print a valid CIB",
      "see crm_verify --live-check",
    );
  }

  /** Resolves the host names in a corosync.conf. Debian maps a host's own name to a loopback address. */
  async #hostAddresses(context: CliContext, file: string): Promise<Map<string, string>> {
    const found = new Map<string, string>();
    for (const name of readCorosync(file, context.err).hostNames ?? []) {
      const usable = (await this.#host.resolve(name)).filter(
        (each) => !/^(127\.|::1$|fe80:)/i.test(each),
      );
      const address = usable.find(isIPv4) ?? usable[0];
      if (address !== undefined) found.set(name, address);
    }
    return found;
  }

  async #resources(): Promise<XmlElement[]> {
    const { root } = readXml(await this.#host.run("crm_mon", "--output-as=xml"));
    if (root === undefined) throw new CliError("ADOPT_STEP", "crm_mon did not print valid XML");
    return [...descendants(root)].filter(({ name }) => name === "resource");
  }
}
