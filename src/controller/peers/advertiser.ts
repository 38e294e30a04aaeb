import { coordinatorOf } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { ownShare } from "../settings/fencing-priority.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import type { AdvertWriter } from "./advert-writer.ts";
import type { OwnReport } from "./own-report.ts";

/** Passes the advertisement to the messaging layer whenever it has changed. */
export class Advertiser {
  readonly #node: ThisNode;
  readonly #executor: OrderExecutor;
  readonly #writer: AdvertWriter;
  readonly #report: OwnReport;

  constructor(node: ThisNode, executor: OrderExecutor, writer: AdvertWriter, report: OwnReport) {
    this.#node = node;
    this.#executor = executor;
    this.#writer = writer;
    this.#report = report;
  }

  reconcile(): void {
    const node = this.#node;
    const executor = this.#executor;
    const body = this.#writer.write({
      dc: coordinatorOf(node) ?? "",
      term: Math.max(node.election.term, executor.term),
      definitionVersion: node.cib.definition?.version ?? 0,
      active: executor.activeResources(),
      load: executor.load(),
      share: () => ownShare(node.definition, executor.leftActive()),
      report: this.#report.advertised(node),
    });
    if (body !== undefined)
      node.out.push({ kind: "messaging", command: { kind: "advertise", body } });
  }
}
