import { spanText } from "../../core/span-text.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { withClient } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import { EXIT } from "../common/cli-exit-codes.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import { settleAndVerify } from "../common/settle.ts";
import { type Adoption, RESUME, requireConsent, timeoutOf } from "./adoption.ts";
import { checkPlan, checkProbes, takeOverRequest } from "./adoption-checks.ts";
import { adoptingFrom, fencingText, isObserving, managingText } from "./observing-definition.ts";
import { transferState } from "./state-transfer.ts";

/** The transient attribute in which each node publishes its stage. A reboot therefore resets the stage. */
const STAGE = "adopt-stage";

/**
 *     probed     paceline knows the resources of this node
 *     confirmed  the operator has agreed, and the former manager is prepared
 *     holding:N  the manager must end last here; N grows while the command is waiting
 *     ended      the manager is being killed
 *     released   the manager is disabled, and the resources were probed again
 *     unfenced   fencing is on, and a further probe has unfenced the node and ordered its units
 */
const STAGES = ["probed", "confirmed", "holding", "ended", "released", "unfenced"] as const;
type Stage = (typeof STAGES)[number];

/** Runs this node's part of a hand-over, in step with the same command on the other nodes. */
export async function handOver(adoption: Adoption): Promise<void> {
  const { context, host } = adoption;
  await waitFor(adoption, async () => {
    try {
      (await context.connect()).close();
      return undefined;
    } catch (error) {
      if (shownError(error).exit !== EXIT.unreachable) throw error;
      return host.hasSystemd ? "pacelined to answer" : "you to start pacelined on this node";
    }
  });
  await withClient(context, (client) => new HandOver(adoption, client).run());
}

class HandOver {
  readonly #adoption: Adoption;
  readonly #client: ControlClient;

  constructor(adoption: Adoption, client: ControlClient) {
    this.#adoption = adoption;
    this.#client = client;
  }

  async run(): Promise<void> {
    const adoption = this.#adoption;
    const { context, host, manager } = adoption;
    await waitFor(adoption, async () => missingMembers(await this.#status()));
    if (manager.isRunning()) await this.#observe();
    await requireConsent(
      adoption,
      `Replace ${manager.name} on this node? Nothing fails over until all nodes have finished.`,
    );
    if (manager.isRunning()) await this.#prepare();
    await this.#reach("confirmed", "confirmation");
    await manager.release(() => this.#waitForTurn());
    if (host.hasSystemd) await host.run("systemctl", "enable", "paceline");
    context.out(`${manager.name} has ended on this node\n`);
    await this.#probe();
    await this.#reach("released", `${manager.name} to end`);
    await this.#advance("released", fencingText, (text) => !isObserving(text));
    await waitFor(adoption, async () => missingMembers(await this.#status()));
    await this.#probe();
    await this.#reach("unfenced", "the last probes");
    await this.#advance("unfenced", managingText, isFinished);
    await this.#client.request({
      method: "attribute",
      action: "delete",
      scope: "transient",
      name: STAGE,
    });
    const verify = verifyHealthy("paceline manages the resources");
    await settleAndVerify(context, this.#client, timeoutOf(adoption), verify);
  }

  async #observe(): Promise<void> {
    const { context } = this.#adoption;
    // Many agents set their promotion score only in a recurring monitor, which does not run yet.
    await transferState(this.#adoption, this.#client);
    await this.#probe();
    await this.#reach("probed", "paceline adopt");
    await checkProbes(this.#adoption, this.#client);
    await checkPlan(this.#adoption, this.#client);
    context.out("\n");
  }

  /** The former manager may have handled a failure while the operator was reading. */
  async #prepare(): Promise<void> {
    const { manager } = this.#adoption;
    await manager.checkAdoptable();
    await manager.prepare();
    await transferState(this.#adoption, this.#client);
  }

  /** Nothing is monitored in maintenance mode, and the former manager may have moved a resource. */
  async #probe(): Promise<void> {
    await this.#client.request({ method: "cleanup", node: this.#adoption.node });
  }

  /**
   * A VRRP backup takes over from a silent master, so the backups end first. If several nodes hold addresses, each
   * is a backup for the others, and they must end together. A stage that no longer changes was left by an
   * interrupted command.
   */
  async #waitForTurn(): Promise<void> {
    const { manager, definition, node } = this.#adoption;
    let previous: ReadonlyMap<string, string> | undefined;
    let count = 0;
    await waitFor(this.#adoption, async () => {
      if (!manager.mustEndLast(definition)) return undefined;
      await this.#set(STAGE, `holding:${count++}`);
      const stages = await this.#stages();
      const late = [...stages].filter(([name, value]) => {
        const isWaiting = hasReached(value, "holding") && (previous?.get(name) ?? value) !== value;
        return name !== node && !isWaiting && !hasReached(value, "ended");
      });
      previous = stages;
      return late.length === 0 ? undefined : "paceline adopt on the other nodes";
    });
    await this.#set(STAGE, "ended");
  }

  /** Changes the definition while all nodes are at a stage. Every node tries this, and the first one succeeds. */
  async #advance(
    stage: Stage,
    change: typeof fencingText,
    isDone: (text: string) => boolean,
  ): Promise<void> {
    await waitFor(this.#adoption, async () => {
      try {
        if (isDone(await this.#text())) return undefined;
        const request = await takeOverRequest(this.#adoption, this.#client, change);
        await checkPlan(this.#adoption, this.#client);
        // A node that was lost during the check must not be fenced by the take-over.
        const late = await this.#lateNodes(stage);
        if (isDone(await this.#text())) return undefined;
        if (late.length > 0) return `paceline adopt on ${late.join(", ")}`;
        await this.#client.request(request, { timeoutMs: 60_000 });
        return undefined;
      } catch (error) {
        if (shownError(error).exit !== EXIT.conflict) throw error;
        return "the new definition";
      }
    });
  }

  /** Publishes a stage, and waits until all nodes have reached it. */
  async #reach(stage: Stage, awaited: string): Promise<void> {
    await this.#set(STAGE, stage);
    await waitFor(this.#adoption, async () => {
      const late = await this.#lateNodes(stage);
      if (late.length === 0 || isFinished(await this.#text())) return undefined;
      return `${awaited} on ${late.join(", ")}`;
    });
  }

  async #lateNodes(stage: Stage): Promise<string[]> {
    const stages = [...(await this.#stages())];
    return stages.filter(([, value]) => !hasReached(value, stage)).map(([name]) => name);
  }

  async #stages(): Promise<ReadonlyMap<string, string>> {
    const { nodes } = await this.#status();
    return new Map(
      nodes.map((each) => [each.name, isMember(each) ? (each.attributes[STAGE] ?? "") : ""]),
    );
  }

  async #text(): Promise<string> {
    return (await this.#client.request({ method: "config-show" })).text;
  }

  #status(): Promise<StatusReport> {
    return this.#client.request({ method: "status" });
  }

  async #set(name: string, value: string): Promise<void> {
    const scope = "transient";
    await this.#client.request({ method: "attribute", action: "set", scope, name, value });
  }
}

function isFinished(text: string): boolean {
  return adoptingFrom(text) === undefined;
}

function hasReached(value: string, stage: Stage): boolean {
  return STAGES.indexOf(value.split(":")[0] as Stage) >= STAGES.indexOf(stage);
}

function isMember({ state }: StatusReport["nodes"][number]): boolean {
  return state === "online" || state === "standby" || state === "maintenance";
}

function missingMembers({ nodes, dc, isOwnView, definition }: StatusReport): string | undefined {
  const missing = nodes.filter((each) => !isMember(each)).map(({ name }) => name);
  if (missing.length > 0) return `paceline on ${missing.join(", ")}`;
  const isFormed = dc !== null && isOwnView !== true && definition?.behind.length === 0;
  return isFormed ? undefined : "the cluster to form";
}

/** A shorter wait is not worth a message. */
const SILENT_MS = 1_000;

/** Polls until `pending` names nothing more to wait for. */
async function waitFor(adoption: Adoption, pending: () => Promise<string | undefined>) {
  const { context, host } = adoption;
  const started = context.now();
  let shown: string | undefined;
  for (let awaited = await pending(); awaited !== undefined; awaited = await pending()) {
    const waitedMs = context.now() - started;
    if (waitedMs > timeoutOf(adoption)) {
      throw new CliError("TIMED_OUT", `waited ${spanText(waitedMs)} for ${awaited}`, RESUME);
    }
    if (awaited !== shown && waitedMs > SILENT_MS) {
      context.out(`waiting for ${awaited}\n`);
      shown = awaited;
    }
    await host.pause();
  }
}
