import {
  agentRecords,
  markCurrent,
  outdatedRecords,
  presentRecordName,
  setAgentRecord,
} from "../../cib/agent-records.ts";
import type { RecordAnswer, RecordRequest } from "../../model/agents/agent-record.ts";
import type { CibCommand } from "../../model/cluster/cib.ts";
import type { ControlReply } from "../../model/reports/control.ts";
import { fail, notQuorate, ok, type Respond } from "../contracts/replies.ts";
import type { RequestPorts } from "./handler-ports.ts";

const WAITING_MAX = 100;
const VALUE_MAX = 4_096;

type Ports = Pick<RequestPorts, "quorate" | "cib" | "definition" | "propose" | "attributesOf">;

interface Swap {
  readonly name: string;
  readonly expected: string;
  readonly value: string;
  readonly isChoice?: boolean;
  readonly respond: Respond;
}

/**
 * Answers requests for the records of agents. The DC does the comparison, because nodes of earlier
 * releases would apply a conditional command unconditionally. Swaps run one at a time, and each
 * first commits an empty command, after which the CIB contains every earlier change.
 */
export class RecordRequests {
  readonly #ports: Ports;
  readonly #swaps: Swap[] = [];

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  handle({ name, attribute, swap }: RecordRequest, respond: Respond): void {
    if (!/^\P{Cc}{1,200}$/u.test(name)) {
      respond(fail("BAD_REQUEST", "a record name must have 1 to 200 printable characters"));
    } else if (swap === undefined) respond(ok(this.#read(name, attribute)));
    else if (swap.value.length > VALUE_MAX || swap.value.includes("\n")) {
      respond(fail("BAD_REQUEST", `a record must be one line of at most ${VALUE_MAX} characters`));
    } else if (!this.#ports.quorate) respond(notQuorate());
    else if (this.#swaps.length >= WAITING_MAX) {
      respond(fail("BUSY", "too many changes of records are waiting", "try again soon"));
    } else if (this.#swaps.push({ ...swap, name, respond }) === 1) this.#runFirst();
  }

  /** Fails the waiting swaps when this node stops being the DC. */
  close(): void {
    for (const { respond } of this.#swaps.splice(0)) {
      respond(fail("NOT_COMMITTED", "the DC changed before the change was confirmed"));
    }
  }

  #read(asked: string, attribute?: string): RecordAnswer {
    const cib = this.#ports.cib();
    const name = presentRecordName(cib, asked);
    const value = agentRecords(cib).get(name) ?? "";
    const record = { value, ...(outdatedRecords(cib).has(name) && { isOutdated: true as const }) };
    if (attribute === undefined) return { ...record, nodes: [] };
    const full = this.#ports.definition().nodes.filter(({ role }) => role === "full");
    const nodes = full.map(({ name: node, addresses, site }) => {
      const known = this.#ports.attributesOf(node);
      const text = known !== undefined && Object.hasOwn(known, attribute) ? known[attribute]! : "";
      return {
        name: node,
        addresses,
        ...(site !== undefined && { site }),
        isOnline: known !== undefined,
        value: text,
      };
    });
    return { ...record, nodes };
  }

  #runFirst(): void {
    const [swap] = this.#swaps;
    if (swap === undefined) return;
    const { name, expected, value, isChoice = false } = swap;
    const finish = (): void => this.#finish(ok({ value, nodes: [] }));
    this.#commit(swap, { kind: "nothing" }, () => {
      const { value: stored, isOutdated = false } = this.#read(name);
      const succeed =
        isOutdated && isChoice ? () => this.#commit(swap, markCurrent(name), finish) : finish;
      if (stored !== expected) {
        this.#finish(fail("VERSION_CONFLICT", `the record ${name} has changed`));
      } else if (value === expected) succeed();
      else if (isOutdated && !isChoice) {
        this.#finish(
          fail(
            "VERSION_CONFLICT",
            `after a forced takeover or recovery, the record ${name} may be outdated`,
          ),
        );
      } else this.#commit(swap, setAgentRecord(name, value), succeed);
    });
  }

  #commit(swap: Swap, command: CibCommand, then: () => void): void {
    this.#ports.propose(command, (result) => {
      if (this.#swaps[0] !== swap) return;
      if (result.ok) then();
      else this.#finish(fail(result.code, result.message));
    });
  }

  #finish(reply: ControlReply): void {
    const swap = this.#swaps.shift();
    this.#runFirst();
    swap?.respond(reply);
  }
}
