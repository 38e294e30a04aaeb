import { loadDefinition } from "../../src/config/load-definition.ts";
import { SeededRandom } from "../../src/core/random.ts";
import type { ApplyReport } from "../../src/model/reports/control.ts";
import { type Edit, EditGenerator } from "../edits/edit-generator.ts";
import type { EditSite, MachineEvent } from "../edits/edit-site.ts";
import { EditingOperator } from "../edits/editing-operator.ts";
import { oneOf } from "../operator/outage-events.ts";
import type { Steps } from "../operator/site.ts";
import { FrameOnce } from "./checkers/frame-once.ts";
import { type ClusterRun, newDaemon } from "./cluster-simulation.ts";
import { SimulatedCluster } from "./simulated-cluster.ts";
import { SimulatedSite } from "./simulated-site.ts";
import { SimulatedWriters } from "./simulated-writers.ts";
import { powerControllers, profileOf } from "./small-cluster.ts";

const ROUNDS = 12;

/** Slightly more than a third, because a definition that waives fencing gets no faults. */
const FAULT_SHARE = 0.36;

export interface EditRun extends Omit<ClusterRun, "profile"> {
  /** Receives the totals, also those of a run that fails. */
  readonly counts?: Record<string, number>;
}

/** Edits the definition of a fenced cluster of two to four nodes. Throws on a violation. */
export function simulateEdits(run: EditRun): void {
  const { seed, counts = {} } = run;
  const random = new SeededRandom(seed);
  const fork = (): SeededRandom => new SeededRandom(random.below(2 ** 31));
  const names = Array.from({ length: oneOf([2, 3, 3, 3, 4], random) }, (_, i) => `node${i + 1}`);
  const generator = new EditGenerator(fork());
  const text = generator.populate(emptyDefinition(names));
  const definition = loadDefinition(text).definition!;
  const writers = new SimulatedWriters(oneOf([20, 300, 700], random));
  const frames = new FrameOnce();
  const daemons = { ...run, profile: profileOf("fencing", names.length) };
  const daemonRandom = fork();
  const cluster = new SimulatedCluster({
    names,
    links: 1,
    seed,
    traceLimit: run.traceLimit ?? 0,
    checkers: [writers],
    newDaemon: (host, incarnation) =>
      newDaemon(daemons, { definition }, daemonRandom, host, incarnation, frames),
  });
  run.prepare?.(cluster);
  const operator = new EditingOperator(
    new SimulatedEditSite(cluster, writers, counts),
    generator,
    fork(),
  );
  cluster.startAll();
  for (const ms of operator.begin(text)) cluster.runFor(ms);
  for (let round = 0; round < ROUNDS; round++) {
    for (const ms of operator.play(random.next() < FAULT_SHARE)) cluster.runFor(ms);
  }
}

function emptyDefinition(names: readonly string[]): string {
  return `cluster: sim
nodes: { ${names.map((name, i) => `${name}: { addresses: [10.77.0.${i + 1}] }`).join(", ")} }
messaging: { transport: unicast, advert-interval: 500ms }
quorum: { two-node: ${names.length === 2} }
fencing:
  devices:
${powerControllers(names)}`;
}

class SimulatedEditSite extends SimulatedSite implements EditSite {
  readonly quietMs = 2_000;
  readonly pollMs = 1_500;
  override readonly counts: Record<string, number>;
  readonly #cluster: SimulatedCluster;
  readonly #writers: SimulatedWriters;

  constructor(
    cluster: SimulatedCluster,
    writers: SimulatedWriters,
    counts: Record<string, number>,
  ) {
    super(cluster, (text) => text);
    this.counts = counts;
    this.#cluster = cluster;
    this.#writers = writers;
  }

  /** Simulated hosts do not run checks. */
  supports(text: string): boolean {
    return !/^checks:/m.test(text);
  }

  *submit(node: string, { text, version }: Edit): Steps<ApplyReport | string> {
    const author = "operator";
    const reply = yield* this.ask(
      node,
      version === undefined
        ? { method: "config-apply", text, author }
        : { method: "config-rollback", version, author },
    );
    return reply?.ok ? (reply.result as ApplyReport) : (reply?.message ?? "no answer");
  }

  confirmStopped(node: string, ids: readonly string[]): Steps<unknown> {
    return this.ask(node, { method: "confirm-stopped", ids, author: "operator" });
  }

  crashDaemon(node: string): void {
    const host = this.#cluster.host(node);
    host.crashDaemon();
    this.#cluster.queue.after(300, () => host.startDaemon());
  }

  takeEvents(): MachineEvent[] {
    return this.#writers.events.splice(0);
  }
}
