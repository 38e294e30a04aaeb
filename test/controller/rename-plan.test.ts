import { expect, test } from "vitest";
import {
  agentRecords,
  markOutdated,
  outdatedRecords,
  RECORD_PREFIX,
} from "../../src/cib/agent-records.ts";
import { applyCommand, emptyCib } from "../../src/cib/apply-command.ts";
import { CLUSTER, recordCommand, recordOf } from "../../src/cib/record-access.ts";
import { RECORDS } from "../../src/cib/records.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { planRenames } from "../../src/controller/renames/rename-plan.ts";
import type { CibCommand, OverrideKind } from "../../src/model/cluster/cib.ts";
import { overrideId } from "../../src/model/cluster/override-id.ts";

const HEAD =
  "cluster: c\nnodes: { n1: 10.0.0.1, n2: 10.0.0.2, n3: 10.0.0.3 }\nproperties: { fencing-enabled: false }\n";

class Store {
  cib = emptyCib();

  constructor(resources: string, more = "") {
    this.apply(resources, more);
  }

  commit(command: CibCommand): this {
    this.cib = applyCommand(this.cib, this.cib.index + 1, command).cib;
    return this;
  }

  apply(resources: string, more = "") {
    const text = `${HEAD}resources: { ${resources} }\n${more}`;
    const [old, next] = [this.cib.definition?.text ?? text, text].map((each) =>
      loadDefinition(each),
    );
    expect(next!.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    const plan = planRenames(this.cib, old!.definition!, next!.definition!);
    this.commit({
      kind: "apply-definition",
      text,
      author: "a",
      at: 1,
      ...(plan.carry && { carry: plan.carry }),
    });
    return plan;
  }

  override(kind: OverrideKind, target: string, node?: string): this {
    const override = {
      id: overrideId(kind, target, node),
      kind,
      target,
      author: "a",
      at: 1,
      ...(node && { node }),
    };
    return this.commit({ kind: "set-override", override });
  }

  record(name: string, value = name): this {
    return this.commit({ kind: "set-attribute", name: RECORD_PREFIX + name, value });
  }

  get overrides(): string {
    return this.cib.overrides.map(({ id }) => id).join(" ");
  }

  get records(): Record<string, string> {
    return Object.fromEntries(agentRecords(this.cib));
  }
}

const ip = (id: string, host: number, more = "") =>
  `${id}: { agent: vip, params: { ip: 10.0.0.${100 + host}, ${more} } },`;
const plain = (...ids: string[]) => ids.map((id) => `${id}: { agent: dummy },`).join(" ");
const database = (id: string, settings = "") => `${id}: { postgresql: { ${settings} } },`;
const group = (id: string, ...members: string[]) =>
  `${plain(...members)} ${id}: { group: [${members}] },`;

test.each([
  ["several", ip("a", 1) + ip("b", 2), ip("d", 2) + ip("c", 1), "a>c b>d"],
  ["a swap", ip("a", 1) + ip("b", 2), ip("b", 1) + ip("a", 2), "a>b b>a"],
  ["an edited swap", ip("a", 1) + ip("b", 2), ip("b", 1, "nic: eth1") + ip("a", 2), "a>b b>a"],
  ["a chain", ip("a", 1) + ip("b", 2), ip("b", 1) + ip("c", 2), "a>b b>c"],
  ["a small edit", ip("a", 1), ip("b", 1, "nic: eth1"), "a>b"],
  ["another address", ip("a", 1, "nic: eth1"), ip("b", 2, "nic: eth1"), ""],
  ["a copy", ip("a", 1) + plain("b"), ip("a", 1) + plain("b", "c"), ""],
  ["twins", plain("a", "b"), plain("c", "d"), ""],
  ["twins in a group", group("g", "a", "b"), group("h", "c", "d"), "a>c b>d g>h"],
  ["a group that grows", group("g", "a"), group("h", "a", "b"), "g>h"],
  [
    "swapped groups",
    group("g", "a") + group("h", "b"),
    group("h", "a") + group("g", "b"),
    "g>h h>g",
  ],
  [
    "an edited database",
    database("a", "durability: sync"),
    database("b", "durability: async"),
    "a-server>b-server a>b",
  ],
  ["other data", database("a"), database("b", "data-directory: /b"), ""],
  [
    "a default database under a reused name",
    database("a"),
    database("b") + database("a", "data-directory: /a"),
    "a-server>b-server a>b",
  ],
])("recognizes the renames in %s", (_, before, after, expected) => {
  const { renamed } = new Store(before).apply(after);
  expect(
    [...renamed]
      .map((pair) => pair.join(">"))
      .sort()
      .join(" "),
  ).toBe(expected);
});

test.each([
  ["twins", plain("g", "b"), plain("c", "d"), "stop:c stop:d stop:g"],
  [
    "a split group",
    group("g", "a", "b"),
    group("h", "a") + group("i", "b"),
    "stop:g stop:h stop:i",
  ],
  ["a dissolved group", group("g", "a") + plain("b"), plain("a", "b"), "stop:a stop:g"],
  ["a reused name", ip("g", 1), ip("h", 1) + ip("g", 2), "stop:g stop:h"],
  ["another address", ip("g", 1), ip("h", 2), "stop:g"],
])("starts nothing silently after an unclear rename: %s", (_, before, after, expected) => {
  const store = new Store(before).override("stop", "g");
  expect(store.apply(after).warnings[0]?.code).toBe("UNCLEAR_RENAME");
  expect(store.overrides).toBe(expected);
});

test("overrides replace those of a removed resource with the new name", () => {
  const store = new Store(ip("a", 1)).override("ban", "a", "n2").override("stop", "b");
  store.apply(ip("b", 1));
  expect(store.overrides).toBe("ban:b:n2");
});

test("a drained server follows its service", () => {
  const service = (id: string) =>
    `services: { ${id}: { listen: "10.0.0.101:80", servers: { s: "10.0.0.7:80" } } }`;
  const store = new Store(ip("a", 1), service("a")).override("drain", "a/s").override("stop", "a");
  store.apply(ip("a", 1), service("b"));
  expect(store.overrides).toBe("server:b/s stop:a");
});

test("records stay marked as outdated, and overwrite no other record", () => {
  const store = new Store(database("a")).record("a-server");
  for (const mark of markOutdated(store.cib, "takeover")) store.commit(mark);
  store.record("a-server/secret").record("b-server").apply(database("b"));
  expect(store.records).toEqual({
    "b-server": "a-server",
    "b-server/secret": "a-server/secret",
    "#1-b-server": "b-server",
  });
  expect([...outdatedRecords(store.cib).keys()]).toEqual(["b-server"]);
});

test("a late write follows a record through two renames", () => {
  const redis = (id: string) =>
    `${id}: { agent: ocf:paceline:redis }, set: { clone: ${id}, meta: { promotable: true, notify: true } }`;
  const store = new Store(redis("redis")).record("redis-redis");
  for (const id of ["b", "c"]) store.apply(redis(id));
  expect(store.record("redis-redis", "late").records).toEqual({ "redis-c": "late" });
});

test("an unclear rename keeps the record, and warns", () => {
  const store = new Store(database("a")).record("a-server");
  expect(store.apply(database("b", "data-directory: /b")).differences.join()).toContain(
    "not carried over: the record of its data",
  );
  expect(store.records).toEqual({ "a-server": "a-server" });
});

test("a rollback undoes renames that are no longer evident", () => {
  const store = new Store(plain("a", "b")).override("stop", "a");
  for (const ids of ["cb", "cd", "ed", "ab"]) store.apply(plain(...ids));
  expect(store.overrides).toBe("stop:a");
});

test("an attribute that a rule still uses keeps its name, and a pattern causes a warning", () => {
  const rule = "constraints: { location: { pattern: ^a, rule: defined a-ok, score: 1 } }";
  const store = new Store(plain("a"), rule);
  for (const name of ["a-ok", "master-a"])
    store.commit({ kind: "set-attribute", node: "n1", name, value: "1" });
  expect(store.apply(plain("b"), rule).warnings[0]?.code).toBe("RENAME_CHANGES_PATTERN");
  expect(store.cib.attributes?.map(({ name }) => name)).toEqual(["a-ok", "master-b"]);
});

test("a drill that is named after a renamed resource still finds when it began", () => {
  const record = RECORDS.drillBegun.of("weekly-web");
  const store = new Store(ip("web", 1)).commit(recordCommand(record, CLUSTER, 100));
  store.apply(ip("www", 1));
  expect(recordOf(store.cib, record, CLUSTER)).toBe(100);
  store.commit(recordCommand(record, CLUSTER, 200));
  expect(recordOf(store.cib, record, CLUSTER)).toBe(200);
});
