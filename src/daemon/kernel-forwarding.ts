import type { Logger } from "pino";
import { Forwarder } from "../io/forwarding/forwarder.ts";
import type { Definition } from "../model/definition/definition.ts";
import { forwardingWords } from "../model/text/forwarding-words.ts";
import type { Driver } from "./driver.ts";
import type { LocalProblems } from "./local-problems.ts";

/** Makes the kernel forward connections for services, and reports problems to the node, status and log. */
export function kernelForwarder(
  { runDir, node }: { readonly runDir: string; readonly node: string },
  definition: Definition,
  driver: Driver,
  localProblems: LocalProblems,
  log: Logger,
): Forwarder {
  let logged = new Set<string>();
  const forwarder = new Forwarder({
    runDir,
    node,
    onForwarding: (services) => {
      const problems = services
        .flatMap(({ name, remarks }) => remarks.map((remark) => forwardingWords(name, remark)))
        .map(({ message, hint }) => `${message}; ${hint}`);
      for (const each of problems) if (!logged.has(each)) log.warn({ event: "forwarding" }, each);
      logged = new Set(problems);
      localProblems.forwarding(services);
      driver.push({ kind: "forwarding", services });
    },
    warn: (message) => log.warn({ event: "forwarding" }, message),
  });
  forwarder.configure(definition);
  return forwarder;
}
