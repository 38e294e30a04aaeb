import { OWN_AGENT_DIR } from "../agents/agent-lookup.ts";
import { helperWatch } from "../process/helper-watch.ts";
import { byLine } from "../process/process-output.ts";
import { type HelperProcess, startHelper } from "../process/start-process.ts";
import { raiseHelperPriority } from "../runtime/thread-priority.ts";

/** An address on an interface. */
export interface PlacedAddress {
  readonly nic: string;
  readonly address: string;
}

/** The kernel serializes address changes, and other programs may have queued many. */
const ANSWER_MS = 2_000;

/** Pause before the helper is started again; longer if it never worked, as without Perl. */
const RETRY_MS = 1_000;
const RETRY_USELESS_MS = 60_000;

const NAME = "address helper";

/**
 * The helper that changes addresses and talks to neighbours: agents/lib/perl/address-keeper, whose first lines
 * document its requests and answers. It is started before it is needed.
 */
export class AddressKeeper {
  readonly #before: readonly string[];
  readonly #onHolder: (place: PlacedAddress, isTaken: boolean) => void;
  readonly #onClaim: ((place: PlacedAddress, mac: string) => void) | undefined;
  readonly #asked = new Map<number, (answer: string | undefined) => void>();
  #count = 0;
  #child: HelperProcess | undefined;
  #toSay: string[] = [];
  #patience: NodeJS.Timeout | undefined;
  #retry: NodeJS.Timeout | undefined;
  #isUseful = false;
  #isClosed = false;

  /**
   * `before` is a command prefix such as `ip netns exec NAME`. `onHolder` is called once for every
   * `probeDuplicate`, and `onClaim` when another host claims a watched address.
   */
  constructor(
    before: readonly string[],
    onHolder: (place: PlacedAddress, isTaken: boolean) => void,
    onClaim?: (place: PlacedAddress, mac: string) => void,
  ) {
    this.#onClaim = onClaim;
    this.#before = before;
    this.#onHolder = onHolder;
    this.#start();
  }

  get isReady(): boolean {
    return this.#child !== undefined;
  }

  /**
   * Resolves with the helper's answer, or with undefined if there was none and the effect is
   * unknown. Never rejects.
   */
  ask(question: string): Promise<string | undefined> {
    return new Promise((resolve) => {
      if (!this.isReady) {
        resolve(undefined);
        return;
      }
      this.#count += 1;
      this.#asked.set(this.#count, resolve);
      this.#say(`${this.#count} ${question}`);
      this.#patience ??= this.#awaitAnswer();
    });
  }

  announce({ nic, address }: PlacedAddress): void {
    this.#say(`tell ${nic} ${address}`);
  }

  probeDuplicate({ nic, address }: PlacedAddress): void {
    this.#say(`ask ${nic} ${address}`);
  }

  /** Listens for claims of other hosts until the address is deleted. */
  watch({ nic, address }: PlacedAddress): void {
    this.#say(`watch ${nic} ${address}`);
  }

  close(): void {
    helperWatch.release(NAME);
    this.#isClosed = true;
    clearTimeout(this.#patience);
    clearTimeout(this.#retry);
    this.#child?.stdin?.end();
  }

  /** Requests of one turn are written together, so the helper handles them at once. */
  #say(line: string): void {
    this.#toSay.push(line);
    if (this.#toSay.length === 1) queueMicrotask(() => this.flush());
  }

  /** Writes pending requests now: the rest of this turn may take the daemon milliseconds. */
  flush(): void {
    const lines = this.#toSay;
    this.#toSay = [];
    if (lines.length > 0 && !this.#isClosed) this.#child?.stdin?.write(`${lines.join("\n")}\n`);
  }

  #start(): void {
    const words = [...this.#before, `${OWN_AGENT_DIR}/lib/perl/address-keeper`];
    const child = startHelper([words[0]!, ...words.slice(1)], {
      env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" },
      pipes: ["stdin", "stdout"],
      unref: true,
    });
    this.#child = child;
    helperWatch.watch(NAME, child);
    if (child.pid !== undefined) raiseHelperPriority(child.pid);
    child.on("error", () => this.#ended(child));
    // "exit" can precede the last answers.
    child.on("close", () => this.#ended(child));
    child.stdout?.on(
      "data",
      byLine((line) => this.#onLine(line)),
    );
  }

  /** Timers run before pipes are read. An answer that arrived while the daemon was busy must still count. */
  #awaitAnswer(): NodeJS.Timeout {
    const killIfSilent = (): void => {
      if (this.#patience === timer) this.#child?.kill("SIGKILL");
    };
    const timer = setTimeout(() => setImmediate(killIfSilent), ANSWER_MS);
    return timer;
  }

  #ended(child: HelperProcess): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    clearTimeout(this.#patience);
    this.#patience = undefined;
    const asked = [...this.#asked.values()];
    this.#asked.clear();
    for (const resolve of asked) resolve(undefined);
    if (this.#isClosed) return;
    const pause = this.#isUseful || child.signalCode !== null ? RETRY_MS : RETRY_USELESS_MS;
    this.#isUseful = false;
    this.#retry = setTimeout(() => this.#start(), pause);
    this.#retry.unref();
  }

  #onLine(line: string): void {
    this.#isUseful = true;
    const [first = "", nic = "", address = "", mac = ""] = line.split(" ");
    const resolve = this.#asked.get(Number(first));
    if (first === "taken" || first === "free") this.#onHolder({ nic, address }, first === "taken");
    else if (first === "claimed") this.#onClaim?.({ nic, address }, mac);
    else if (resolve !== undefined) {
      this.#asked.delete(Number(first));
      resolve(line.slice(first.length + 1));
    }
    clearTimeout(this.#patience);
    this.#patience = this.#asked.size === 0 ? undefined : this.#awaitAnswer();
  }
}
