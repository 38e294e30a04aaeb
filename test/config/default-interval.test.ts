import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";

test.each([
  [2, "", 100],
  [9, "", 100],
  [17, "", 200],
  [64, "messaging: { port: 7800 }", 787.5],
  [64, "messaging: { advert-interval: 100ms }", 100],
  [64, "properties: { fencing-watchdog-timeout: 2s }", 100],
])("%i nodes with %j advertise every %d ms", (count, more, expected) => {
  const nodes = Array.from({ length: count }, (_, index) => `n${index}: 10.0.0.${index + 1}`);
  const { definition } = loadDefinition(`cluster: c\nnodes: { ${nodes.join(", ")} }\n${more}\n`);
  expect(definition?.messaging.advertIntervalMs).toBe(expected);
});
