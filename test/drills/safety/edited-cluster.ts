import { setTimeout as sleep } from "node:timers/promises";
import { type Random, SeededRandom } from "../../../src/core/random.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { EditGenerator } from "../../edits/edit-generator.ts";
import { EditingOperator } from "../../edits/editing-operator.ts";
import type { DrilledCluster, DrilledRound, Served } from "../drill.ts";
import type { Evidence } from "../drill-evidence.ts";
import type { DrillKind } from "../drill-kinds.ts";
import { LabEditSite } from "./lab-edit-site.ts";
import { MachineRoom } from "./machine-room.ts";
import { fencingSection, nodeNames } from "./safety-definition.ts";

/** A fault takes as long as five edits. */
const FAULT_SHARE = 0.1;

/** A cluster of real daemons that gets one random edit per round. */
export class EditedCluster implements DrilledCluster {
  readonly #room: MachineRoom;
  readonly #site: LabEditSite;
  readonly #operator: EditingOperator;
  #firstText = "";

  constructor(kind: DrillKind, seed: number) {
    const generator = new EditGenerator(new SeededRandom(seed + 2 ** 30));
    this.#room = new MachineRoom(kind, (lab) => {
      this.#firstText = generator.populate(emptyDefinition(kind, lab));
      return this.#firstText;
    });
    this.#site = new LabEditSite(this.#room);
    this.#operator = new EditingOperator(this.#site, generator, new SeededRandom(seed + 2 ** 31));
  }

  get nodes(): readonly LabNode[] {
    return this.#room.lab.nodes;
  }

  get counts(): Readonly<Record<string, number>> {
    return this.#room.counts;
  }

  async start(): Promise<void> {
    this.#room.start();
    for (const ms of this.#operator.begin(this.#firstText)) await sleep(ms);
  }

  rounds(count: number, random: Random): DrilledRound[] {
    return Array.from({ length: count }, (_, index) => ({
      name: `edit ${index + 1}`,
      play: async (): Promise<Served> => {
        const begun = Date.now();
        for (const ms of this.#operator.play(random.next() < FAULT_SHARE)) await sleep(ms);
        return { served: Date.now() - begun };
      },
    }));
  }

  records(): Evidence {
    return { edits: this.#room.journal.join("\n") };
  }

  close(): void {
    this.#site.close();
    this.#room.close();
  }
}

function emptyDefinition(kind: DrillKind, lab: string): string {
  const nodes = nodeNames(kind).map((name, i) => `${name}: { addresses: [10.77.0.${i + 1}] }`);
  return `cluster: checked
nodes: { ${nodes.join(", ")} }
messaging: { key-file: ${lab}/key, advert-interval: 500ms }
quorum: { ${kind.quorum ?? ""} }
${fencingSection(kind, lab)}`;
}
