import type { Millis } from "../../core/units.ts";
import type { NotifyCommands } from "../../model/definition/notify-settings.ts";
import type {
  BundleDefinition,
  CloneDefinition,
  GroupDefinition,
  PrimitiveDefinition,
} from "../../model/definition/policy-definition.ts";
import type { Score } from "../../model/definition/score.ts";
import type { WrittenParam } from "../values/load-context.ts";
import type { Word } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";

/** A resource as written. Members and children are still unresolved names. */
export type ResourceSource = {
  readonly id: string;
  readonly span: Span;
  /** Nodes in order of preference. */
  readonly prefer?: readonly Word[];
  /** Checks that must pass on the resource's node. */
  readonly requires?: readonly RequiredCheck[];
  readonly notify?: WrittenNotify;
} & (
  | {
      readonly kind: "primitive";
      readonly primitive: PrimitiveDefinition;
      /** True if the key `operations` is present, even if it is empty. */
      readonly operationsGiven: boolean;
      readonly params: ReadonlyMap<string, WrittenParam>;
    }
  | {
      readonly kind: "group";
      readonly group: Omit<GroupDefinition, "members">;
      readonly members: readonly Word[];
    }
  | { readonly kind: "clone"; readonly clone: Omit<CloneDefinition, "child">; readonly child: Word }
  | {
      readonly kind: "bundle";
      readonly bundle: Omit<BundleDefinition, "child">;
      readonly child?: Word;
    }
);

export type PrimitiveSource = ResourceSource & { readonly kind: "primitive" };

/**
 * An entry of `requires`. Without a weight, the resource runs only where the check passes. A weight
 * (`{ haproxy: 20 }`) is added to the score of nodes where it passes, so the resource keeps running
 * if the check fails everywhere.
 */
export interface RequiredCheck extends Word {
  /** INFINITY makes the check mandatory. */
  readonly weight: Score;
}

/**
 * `notify: /etc/keepalived/notify.sh`, or a script for each state: `notify: { master: …, backup: …, any: … }`. The
 * arguments are keepalived's, so that its scripts run as they are.
 */
export interface WrittenNotify {
  readonly span: Span;
  readonly commands: NotifyCommands;
  readonly timeoutMs: Millis;
}

/** Maps the child of each clone and bundle to that clone or bundle. */
export function cloneParents(
  sources: readonly ResourceSource[],
): ReadonlyMap<string, ResourceSource> {
  return new Map(
    sources.flatMap((each) =>
      (each.kind === "clone" || each.kind === "bundle") && each.child !== undefined
        ? [[each.child.text, each] as const]
        : [],
    ),
  );
}
