import { vi } from "vitest";
import { SeededRandom } from "../../src/core/random.ts";
import {
  actionLimit,
  checkInterval,
  delayOf,
  levelsFor,
  namesOf,
  retriesOf,
} from "../../src/fencing/device-use.ts";
import type { DeviceAction } from "../../src/fencing/fence-types.ts";
import { alertMessages, deliver } from "../../src/io/alerts/alert-delivery.ts";
import { readMetadata } from "../../src/io/fencing/agent-metadata.ts";
import { buildCall } from "../../src/io/fencing/fence-calls.ts";
import { capacityComplaint } from "../../src/io/probes/capacity-probe.ts";
import { isAbout } from "../../src/model/definition/alert-selection.ts";
import type { Definition } from "../../src/model/definition/definition.ts";
import { schedule } from "../../src/policy/make-plan.ts";
import { allWell } from "../../src/policy/outcome/idle-checks.ts";
import {
  addressResource,
  containerResource,
  planBundle,
} from "../../src/policy/unpack/bundle-parts.ts";

export type Entry = Readonly<Record<string, unknown>>;

/** The smallest valid entry for one place of a definition. */
export interface Specimen {
  readonly place: string;
  readonly entry: Entry;
  /** The keys of `entry` that are needed only because it lacks an alternative to them. */
  readonly alternatives?: readonly string[];
  /** Builds the sections of a definition that contain the entry. */
  readonly around: (entry: Entry) => Entry;
  /** The keys on which `effect` depends; by default, all. */
  readonly keys?: readonly string[];
  /** What the product does with the entry; by default, the loaded definition. */
  readonly effect?: (definition: Definition) => unknown;
}

const DUMMY = { agent: "ocf:heartbeat:Dummy" };
const SERVICE = { listen: "10.0.0.100:80", servers: ["10.0.0.11", "10.0.0.12", "10.0.0.13"] };
const CONTAINER = { image: "web" };
// biome-ignore lint/suspicious/noThenProperty: a key of the definition
const ORDER = { first: "copies", then: "b" };

const resource = (web: Entry) => ({ resources: { web } });
const bundle = (parts: Entry) => resource({ bundle: { podman: CONTAINER, ...parts } });
const service = (parts: Entry) => ({ services: { www: { ...SERVICE, ...parts } } });
const device = (power: Entry) => ({ fencing: { devices: { power } } });
const params = (agent: string) => (params: Entry) => device({ agent, targets: ["node1"], params });
const alert = (mail: Entry) => ({ alerts: { mail } });
const constraint = (kind: string) => (entry: Entry) => ({
  resources: { a: DUMMY, b: DUMMY, c: DUMMY, copy: DUMMY, copies: { clone: "copy" } },
  constraints: { [kind]: [entry] },
});

export const SPECIMENS: readonly Specimen[] = [
  { place: "resources.*", entry: DUMMY, alternatives: ["agent"], around: resource },
  {
    place: "resources.*.operations.*",
    entry: {},
    around: (start) => resource({ ...DUMMY, operations: { start } }),
  },
  {
    place: "resources.*.meta[]",
    entry: { values: { priority: 1 } },
    around: (set) => resource({ ...DUMMY, meta: [set] }),
  },
  {
    place: "resources.*.notify",
    entry: { any: "true" },
    alternatives: ["any"],
    around: (notify) => resource({ ...DUMMY, notify }),
  },
  { place: "defaults", entry: {}, around: (defaults) => ({ defaults }) },
  { place: "constraints", entry: {}, around: (constraints) => ({ constraints }) },
  {
    place: "constraints.location[]",
    entry: { resource: "a", node: "node1", score: 1 },
    alternatives: ["resource", "node", "score"],
    around: constraint("location"),
    effect: constraintsInPlanner,
  },
  {
    place: "constraints.location[].rules[]",
    entry: { rule: "defined ssd" },
    around: (rule) => constraint("location")({ resource: "a", score: 1, rules: [rule] }),
  },
  {
    place: "constraints.colocation[]",
    entry: { resource: "a", with: "b" },
    alternatives: ["resource", "with"],
    around: constraint("colocation"),
    effect: constraintsInPlanner,
  },
  {
    place: "constraints.order[]",
    entry: ORDER,
    alternatives: ["first", "then"],
    around: constraint("order"),
    effect: constraintsInPlanner,
  },
  {
    place: "constraints.ticket[]",
    entry: { ticket: "site", resource: "a" },
    alternatives: ["resource"],
    around: constraint("ticket"),
    effect: constraintsInPlanner,
  },
  {
    place: "constraints.colocation[].sets[]",
    entry: { members: ["a", "b"] },
    around: (set) => constraint("colocation")({ sets: [set] }),
    keys: ["sequential", "ordering"],
    effect: constraintsInPlanner,
  },
  {
    place: "constraints.order[].sets[]",
    entry: { members: ["a", "b"] },
    around: (set) => constraint("order")({ sets: [set, ["c"]] }),
    keys: ["require-all", "action"],
    effect: constraintsInPlanner,
  },
  {
    place: "checks.*",
    entry: { disk: "/" },
    alternatives: ["disk"],
    around: (space) => ({ checks: { space } }),
    keys: ["free", "interval", "timeout", "rise", "fall", "weight"],
  },
  {
    place: "checks.*",
    entry: { disk: import.meta.dirname },
    alternatives: ["disk"],
    around: (space) => ({ checks: { space } }),
    keys: ["mounted"],
    effect: complainsOfMount,
  },
  { place: "services.*", entry: SERVICE, around: (www) => ({ services: { www } }) },
  { place: "services.*.quorum", entry: { weight: 2 }, around: (quorum) => service({ quorum }) },
  {
    place: "services.*.servers.*",
    entry: { address: "10.0.0.11" },
    around: (web1) => service({ servers: { web1 } }),
  },
  {
    place: "services.*.check",
    entry: {},
    around: (check) => service({ check: { http: "/", ...check } }),
    keys: ["interval", "timeout", "rise", "fall", "status"],
  },
  {
    place: "services.*.check",
    entry: {},
    around: (check) => service({ check: { dns: "example.org", ...check } }),
    keys: ["type"],
  },
  { place: "fencing.devices.*", entry: { agent: "fence_apc" }, around: device },
  {
    place: "fencing.devices.*.options",
    entry: {},
    around: (options) => device({ agent: "fence_apc", options }),
    effect: deviceUse,
  },
  {
    place: "fencing.devices.*.params<ipmi>",
    entry: { address: "10.0.9.1", username: "admin", password: "secret" },
    alternatives: ["password"],
    around: params("ipmi"),
    effect: (definition) => deviceCall(definition, "off"),
  },
  {
    place: "fencing.devices.*.params<exec>",
    entry: { command: "power" },
    alternatives: ["command"],
    around: params("exec"),
  },
  {
    place: "fencing.devices.*.params<ssh>",
    entry: {},
    around: params("ssh"),
    effect: (definition) => deviceCall(definition, "off"),
  },
  {
    place: "alerts.*",
    entry: { command: "true" },
    alternatives: ["command"],
    around: alert,
    effect: ({ alerts }) =>
      ["nodes", "fencing", "resources", "attributes", "incidents"].filter((subject) =>
        isAbout(alerts[0]!, subject),
      ),
  },
  {
    place: "alerts.*.options",
    entry: {},
    around: (options) => alert({ command: "true", options }),
    effect: alertDelivery,
  },
  {
    place: "drills.*",
    entry: { target: "node1", schedule: "hours=3" },
    around: (nightly) => ({ drills: { nightly } }),
  },
  {
    place: "resources.*.bundle",
    entry: { podman: CONTAINER },
    alternatives: ["podman"],
    around: (parts) => resource({ bundle: parts }),
  },
  {
    place: "resources.*.bundle.podman",
    entry: CONTAINER,
    around: (podman) => bundle({ podman }),
    effect: bundleParts,
  },
  {
    place: "resources.*.bundle.network",
    entry: {},
    around: (network) => bundle({ network: { "ip-range-start": "10.0.0.50", ...network } }),
    effect: bundleParts,
  },
  { place: "resources.*.bundle.ports[]", entry: {}, around: (port) => bundle({ ports: [port] }) },
  {
    place: "resources.*.bundle.storage[]",
    entry: {},
    around: (mount) => bundle({ storage: [mount] }),
  },
];

function constraintsInPlanner({ policy }: Definition): unknown {
  const { workingSet } = schedule(policy, allWell(policy, new Map()), 0);
  const { locations, colocations, orderings, resources } = workingSet;
  return [
    locations.map(({ discovery }) => discovery),
    colocations.map(({ dependent, primary, score }) => [dependent.id, primary.id, score]),
    orderings.map(({ first, next, flags }) => [
      ...[first, next].map(({ resource, task }) => `${task} ${resource?.id}`),
      flags,
    ]),
    resources.flatMap(({ constraints }) => constraints.tickets.map(({ lossPolicy }) => lossPolicy)),
  ];
}

async function complainsOfMount({ checks: [check] }: Definition): Promise<boolean> {
  if (check?.kind !== "disk") throw new Error("the specimen is not a disk check");
  return /mounted/.test((await capacityComplaint(check, 30_000)) ?? "");
}

async function deviceUse(definition: Definition): Promise<unknown> {
  const use = levelsFor(definition.fencing, "node1")[0]![0]!;
  const actions = ["off", "on", "status", "list"] as const;
  return [
    [checkInterval, retriesOf, actionLimit].map((read) => read(use.device)),
    delayOf(use, new SeededRandom(1)),
    await Promise.all(actions.map((action) => deviceCall(definition, action))),
  ];
}

/** Builds the arguments and the input of a call, without running it. */
async function deviceCall({ fencing }: Definition, action: DeviceAction): Promise<unknown> {
  const device = fencing.devices[0]!;
  const command = {
    ...{ runId: 1, device: device.name, agent: device.agent, action, timeoutMs: 1 },
    ...{ target: "node1", plug: undefined, params: Object.fromEntries(device.params) },
    ...namesOf(device, action),
  };
  const { args, stdin } = await buildCall(command, () => Promise.resolve(readMetadata("")));
  return [args, stdin];
}

/** The message of an alert, and the longest timer that its delivery sets. */
async function alertDelivery({ alerts }: Definition): Promise<unknown> {
  const [message] = alertMessages(alerts[0]!, {}, { at: 1_234, sequence: 1, version: "1" });
  const timers = vi.spyOn(globalThis, "setTimeout");
  try {
    await deliver(() => alerts[0]!, message!, { withinMs: 0 });
    return [message, Math.max(...timers.mock.calls.map(([, ms = 0]) => ms))];
  } finally {
    timers.mockRestore();
  }
}

function bundleParts({ policy }: Definition): unknown {
  const plan = planBundle(policy.resources.find((each) => each.kind === "bundle")!)!;
  const { replicas, perHost, promotedMax } = plan;
  return [replicas, perHost, promotedMax, containerResource(plan, 0), addressResource(plan, 0)];
}
