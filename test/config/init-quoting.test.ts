import { expect, test } from "vitest";
import { parse } from "yaml";
import { initTemplate } from "../../src/config/write/init-template.ts";

test.each(["fd00::", "10.0.0.1] } #", "*x", "a: b"])("init writes %j as text", (text) => {
  const nodes = [{ name: "a", address: `${text}, 10.1.0.1` }];
  const written = initTemplate({ cluster: "c", nodes, vip: text, split: "ping", tieBreaker: text });
  expect(parse(written)).toMatchObject({
    nodes: { a: { addresses: [text, "10.1.0.1"] } },
    quorum: { "ping-targets": [text] },
    resources: { vip: { params: { ip: text } } },
  });
});
