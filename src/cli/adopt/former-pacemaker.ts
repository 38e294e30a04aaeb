import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseBoolean } from "../../core/written-boolean.ts";
import { attribute, children, descendants, type XmlElement } from "../../core/xml/xml-element.ts";
import { readXml } from "../../core/xml/xml-reader.ts";
import { readCib } from "../../interop/cib/cib-reader.ts";
import { stepList } from "../../views/format/step-list.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { importCibCommand } from "../import/import-cib.ts";
import { type AdoptingHost, optionOf, pathFor, untilEnded } from "./adopting-host.ts";
import { type FormerManager, type ImportInputs, STOP_PACELINE } from "./former-manager.ts";

const MAINTENANCE = ["crm_attribute", "--name", "maintenance-mode", "--update"] as const;

/** Transient attributes that belong to Pacemaker and not to an agent. */
const INTERNAL = /^(#|fail-count-|last-failure-|(shutdown|terminate|standby|maintenance)$)/;

const SBD_STEPS = [
  "cibadmin --query > cib.xml; paceline import cib cib.xml --corosync /etc/corosync/corosync.conf -o cluster.yaml",
  "add maintenance-mode: true to its properties, and install it and one shared key in /etc/paceline on every node",
  "on one node: crm_attribute --name stop-all-resources --update true; crm_resource --wait",
  "on every node: systemctl disable --now pacemaker",
  "on every node: systemctl disable --now corosync; systemctl disable sbd (never kill sbd)",
  "if sbd used a disk, on one node: paceline fence wipe-sbd DISK",
  "on every node: systemctl enable --now paceline",
  "check paceline fence status, then: paceline property set maintenance-mode=false",
];

export class FormerPacemaker implements FormerManager {
  readonly name = "pacemaker";
  readonly releaseText = "put Pacemaker in maintenance mode, then stop and disable it and corosync";
  readonly wayBack = [
    ...STOP_PACELINE,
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
      return await importCibCommand(context, file, { ...options, corosync });
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  async checkAdoptable(): Promise<void> {
    if (!(await this.#usesSbd())) return;
    throw new CliError(
      "ADOPT_REFUSED",
      "Pacemaker cannot be adopted while sbd holds the watchdog: paceline needs that device, and sbd may reset a node that leaves with active resources",
      `switch over by hand, with an outage:\n${stepList(SBD_STEPS).trimEnd()}`,
    );
  }

  async #usesSbd(): Promise<boolean> {
    if (this.#host.processes("sbd").length > 0) return true;
    if (!this.isRunning()) return false;
    const { properties = [] } = (await this.#cib()).definition ?? {};
    return properties.some(({ values }) => parseBoolean(values.get("have-watchdog") ?? ""));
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

  async attributes(node: string) {
    const own = (await this.#cib()).status?.nodes.find(({ name }) => name === node);
    return new Map([...(own?.attributes ?? [])].filter(([name]) => !INTERNAL.test(name)));
  }

  mustEndLast(): boolean {
    return false;
  }

  async prepare(): Promise<void> {
    await this.#host.run(...MAINTENANCE, "true");
    await this.#host.run("crm_resource", "--wait");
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

  async #cib() {
    return readCib(await this.#host.run("cibadmin", "--query"));
  }

  async #resources(): Promise<XmlElement[]> {
    const { root } = readXml(await this.#host.run("crm_mon", "--output-as=xml"));
    if (root === undefined) throw new CliError("ADOPT_STEP", "crm_mon did not print valid XML");
    return [...descendants(root)].filter(({ name }) => name === "resource");
  }
}
