import { expect, test } from "vitest";
import {
  isAllowedFetch,
  isAllowedHost,
  isAllowedOrigin,
} from "../../src/monitoring/allowed-host.ts";

test.each([
  [undefined, true],
  ["127.0.0.1:9770", true],
  ["[::1]:9770", true],
  ["localhost:9770", true],
  ["Node1:9770", true],
  ["status.example.org", true],
  ["node1.example.org.:9770", true],
  ["example.org.evil.net", false],
  ["other.node1", false],
  ["badexample.org", false],
  ["127.0.0.1.evil.net:9770", false],
])("a request for %s is served: %s", (host, expected) => {
  expect(isAllowedHost(host, ["node1"], ["example.org"])).toBe(expected);
});

test.each([
  [undefined, true],
  ["http://localhost:9770", true],
  ["http://localhost:1", false],
  ["https://evil.net", false],
  ["null", false],
])("a page of %s may read: %s", (origin, expected) => {
  expect(isAllowedOrigin(origin, "localhost:9770")).toBe(expected);
});

test.each([
  [undefined, undefined, true],
  ["same-origin", "cors", true],
  ["none", "navigate", true],
  ["cross-site", "navigate", true],
  ["cross-site", "no-cors", false],
])("what a browser calls %s, to %s, is served: %s", (site, mode, expected) => {
  expect(isAllowedFetch(site, mode)).toBe(expected);
});
