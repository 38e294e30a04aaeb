/*
 * The forms of a definition that etc/reference.yaml does not show. A reader asks for some keys only in certain forms,
 * such as `sni` in an https check. The specimen need not be valid as a whole.
 */

import { DATABASE_ENGINES } from "../resources/database-engines.ts";

const CHECKS = [{ https: "/" }, { dns: "a" }, { command: "a" }];
const OPERATION = { name: "monitor", interval: "1s" };
const CONSTRAINTS = [{ sets: [{ members: ["a"] }] }];

const named = (entries: readonly object[]) =>
  Object.fromEntries(entries.map((entry, index) => [`a${index}`, entry]));

const PRIMITIVES = [{ monitor: OPERATION }, [OPERATION]].map((operations) => ({
  agent: "dummy",
  meta: [{ values: { priority: 0 } }],
  operations,
}));

export const SPECIMEN = JSON.stringify({
  templates: named([...PRIMITIVES, { agent: "dummy", meta: { priority: 0 } }]),
  resources: named([
    ...PRIMITIVES,
    ...DATABASE_ENGINES.map(({ name }) => ({ [name]: {} })),
    { clone: "a0", meta: [{ values: { priority: 0 } }] },
    { bundle: { docker: { image: "a" } } },
  ]),
  constraints: {
    location: CONSTRAINTS,
    colocation: CONSTRAINTS,
    order: CONSTRAINTS,
    ticket: CONSTRAINTS,
  },
  checks: named([{ disk: "/" }, { memory: "1%" }, { load: 1 }]),
  services: named([
    {
      listen: "10.0.0.1:80",
      quorum: { weight: 1 },
      servers: named(CHECKS.map((check) => ({ check }))),
    },
  ]),
});
