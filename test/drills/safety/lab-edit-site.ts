import { appendFileSync, copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ApplyReport } from "../../../src/model/reports/control.ts";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import type { Edit } from "../../edits/edit-generator.ts";
import type { EditSite, MachineEvent } from "../../edits/edit-site.ts";
import type { Steps } from "../../operator/site.ts";
import { RELEASE_0_4 } from "../../support/released-build.ts";
import { LabSite } from "./lab-site.ts";
import type { MachineRoom } from "./machine-room.ts";

/** A machine room whose definition is edited through the CLI of each node's release. */
export class LabEditSite extends LabSite implements EditSite {
  readonly quietMs = 700;
  readonly pollMs = 200;
  readonly #room: MachineRoom;
  readonly #eventsFile: string;
  #taken = 0;

  constructor(room: MachineRoom) {
    super(room, (text) => text);
    this.#room = room;
    this.#eventsFile = join(room.lab.directory, "events");
    writeFileSync(this.#eventsFile, "");
    copyFileSync(join(ROOT, "test/edits/writer-agent"), join(room.lab.agentDir, "writer"));
    for (const machine of room.machines) {
      machine.onHalt = () =>
        appendFileSync(this.#eventsFile, `${Date.now() / 1_000} ${machine.name} off\n`);
    }
  }

  /** The daemons must not use files outside the lab, such as the default key. */
  supports(text: string): boolean {
    const files = [...text.matchAll(/(?:-file|disk): (\S+)/g)];
    return (
      text.includes(" key-file:") &&
      files.every(([, path]) => path!.startsWith(this.#room.lab.directory))
    );
  }

  *submit(name: string, { text, version }: Edit): Steps<ApplyReport | string> {
    const { node, program } = this.#room.machine(name)!;
    const file = join(this.#room.lab.directory, "edited.yaml");
    writeFileSync(file, text);
    const change = version === undefined ? ["apply", file] : ["rollback", String(version)];
    const args = ["config", ...change, "--yes", "--json"];
    const { code, stdout, stderr } = yield* this.resultOf(
      program === undefined
        ? node.paceline(...args)
        : node.exec(process.execPath, RELEASE_0_4.command, "--run-dir", node.runDir, ...args),
    );
    return code === 0 ? JSON.parse(stdout) : `exit ${code} ${stdout}${stderr}`.replace(/\s+/g, " ");
  }

  confirmStopped(name: string, ids: readonly string[]): Steps<unknown> {
    const { node } = this.#room.machine(name)!;
    return this.resultOf(node.ask({ method: "confirm-stopped", ids, author: "operator" }));
  }

  crashDaemon(name: string): void {
    this.#room.machine(name)!.node.signal("SIGKILL");
  }

  takeEvents(): MachineEvent[] {
    const lines = readFileSync(this.#eventsFile, "utf8").split("\n").slice(this.#taken, -1);
    this.#taken += lines.length;
    return lines.map((line) => {
      const [seconds = "", node = "", kind, resource = "", copy = ""] = line.split(" ");
      const at = 1_000 * Number.parseFloat(seconds);
      return { at, node, kind: kind as MachineEvent["kind"], resource, copy };
    });
  }
}
