/* The machines on which the acceptance test runs: containers, or virtual machines. */
import { shellWord } from "../../src/core/shell-word.ts";
import { spawnBound } from "../../src/tools/lab/at-end.ts";

export type Answers = readonly [prompt: RegExp, answer: string][];

/** A machine with systemd, as its administrator uses it. */
export interface RoomMachine {
  readonly name: string;
  /** A shell command for the test's host. */
  readonly powerCut: string;
  powerOn(): Promise<void>;
  /** Runs a command line in root's home. It must succeed; returns its output. */
  shell(line: string): Promise<string>;
  /** Types a command line on a terminal, and answers each prompt that ends its output. It must succeed. */
  type(line: string, answers: Answers): Promise<string>;
  /** Copies a file of the test's host into root's home. */
  receive(file: string): Promise<void> | void;
  setCable(isPlugged: boolean): void;
  hasAddress(): Promise<boolean>;
  /** Returns a network namespace in which that port of localhost leads to the machine's own. */
  reachLoopback(port: number): Promise<string>;
}

/** Two machines on one switch, without an uplink. */
export interface Room {
  readonly machines: readonly RoomMachine[];
  /** The network namespace of the switch, for clients and BMCs. Its bridge has an address. */
  readonly switch: string;
  readonly bridge: string;
  /** Machine N has this address followed by N, and the virtual one ends in 100. */
  readonly subnet: string;
  /** The machines have only the essential packages and systemd. */
  readonly isBare: boolean;
  /** Further lines that every definition needs here. */
  readonly settings: string;
  /** Repeats a check until it passes, for as long as these machines may need. */
  eventually<Result>(check: () => Promise<Result> | Result): Promise<Result>;
  close(): Promise<void> | void;
}

/** Runs a command of the host on a terminal, as `RoomMachine.type` does. */
export async function typeOnTerminal(words: readonly string[], answers: Answers): Promise<string> {
  const command = words.map(shellWord).join(" ");
  const child = spawnBound("script", ["-qec", command, "/dev/null"], { stdio: "pipe" });
  let [screen, answered] = ["", 0];
  child.stdout?.setEncoding("utf8").on("data", (text: string) => {
    screen += text;
    const found = answers.find(([prompt]) => prompt.test(screen.slice(answered)));
    if (found === undefined) return;
    answered = screen.length;
    child.stdin?.write(`${found[1]}\n`);
  });
  const code = await new Promise((done) => child.once("close", done));
  if (code !== 0) throw new Error(`${words.at(-1)} exited with ${code}:\n${screen}`);
  return screen;
}
