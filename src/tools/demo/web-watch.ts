import { join } from "node:path";
import { createInterface } from "node:readline";
import { ROOT } from "../build/checkout.ts";
import type { Lab } from "../lab/lab.ts";
import { until } from "../lab/lab-commands.ts";

export interface WebAnswer {
  readonly node: string;
  /** The wall-clock time of arrival, in milliseconds. */
  readonly at: number;
  /** The time since the previous answer. */
  readonly gapMs: number;
}

/** A client in its own namespace that polls a URL every 10 ms and records which node answers. */
export class WebClient {
  readonly answers: WebAnswer[] = [];
  readonly #lab: Lab;

  constructor(lab: Lab, url: string) {
    this.#lab = lab;
    const script = join(ROOT, "dist/tools/demo/web-client.js");
    const child = lab.spawn(lab.clientNamespace, process.execPath, [script, url]);
    createInterface({ input: child.stdout! }).on("line", (line) => this.#read(line));
  }

  /** The node that answers now. */
  async servedBy(): Promise<string> {
    return await until("the client is answered", () => Promise.resolve(this.answers.at(-1)?.node));
  }

  /** Waits for the change of node that follows the first `count` changes. */
  async nextChange(count: number): Promise<WebAnswer> {
    return await until("another node answers", () => Promise.resolve(this.answers[count]));
  }

  #read(line: string): void {
    const [monotonic = "0", address = "", gap = "0"] = line.split(" ");
    const node = this.#lab.nodes.find(
      (each) => address === each.name || address === `10.77.0.${each.index}`,
    );
    const at = wallTimeOf(Number(monotonic));
    this.answers.push({ node: node?.name ?? address, at, gapMs: Number(gap) });
  }
}

/** All namespaces share the monotonic clock, but the timeline uses the wall clock. */
function wallTimeOf(monotonicMs: number): number {
  return Date.now() - (Number(process.hrtime.bigint()) / 1e6 - monotonicMs);
}
