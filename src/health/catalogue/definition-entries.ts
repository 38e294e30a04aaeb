import type { WatchState } from "../../model/cluster/change-watch.ts";
import { watchWords } from "../../model/cluster/change-watch.ts";
import { entry } from "./entry.ts";

export const DEFINITION_ENTRIES = {
  DEFINITION_BEHIND: entry<{ version: number; nodes: readonly string[] }>({
    severity: "warn",
    impact: "none",
    meaning: "Members still run an earlier definition.",
    message: ({ version, nodes }) => `definition ${version} has not reached ${nodes.join(", ")}`,
    example: { version: 7, nodes: ["node2"] },
  }),
  CHANGE_WATCHED: entry<{ version: number }>({
    severity: "info",
    impact: "none",
    meaning: "A change is rolled back if an affected resource does not return.",
    message: ({ version }) =>
      `definition ${version} will be rolled back if an affected resource does not return`,
    remedy: () => "for the outcome, see: paceline config history",
    example: { version: 7 },
  }),
  CHANGE_FAILED: entry<{
    version: number;
    state: WatchState;
    reason: string;
  }>({
    severity: "warn",
    impact: "none",
    meaning: "A change that was applied with --revert-on-failure has failed.",
    message: (values) => `definition ${values.version} ${watchWords(values)}`,
    remedy: (values) =>
      `correct its text and apply it again: paceline config show ${values.version}`,
    example: { version: 7, state: "reverted", reason: "web has failed" },
  }),
  LEFT_OUT: entry<{ version: number }>({
    severity: "error",
    impact: "none",
    meaning: "The definition in force does not name this node.",
    message: ({ version }) =>
      `definition ${version} of the cluster does not name this node: it runs nothing here`,
    remedy: () =>
      "apply a definition that names it on a node of the cluster; or, if that is intended: systemctl disable --now paceline",
    example: { version: 7 },
  }),
  OUTDATED: entry<{ nodes: readonly string[] }>({
    severity: "error",
    impact: "at-risk",
    meaning: "Other nodes have a newer definition.",
    message: ({ nodes }) =>
      `a newer definition is in force on ${nodes.join(", ")}, but this node does not have it`,
    remedy: () =>
      "see whether it names this node: `paceline config show` there; if not, apply one that does, or here: systemctl disable --now paceline",
    example: { nodes: ["node2"] },
  }),
  GRACE_NOT_IN_FORCE: entry<{ nodes: readonly string[] }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "Nodes have not acknowledged the grace period.",
    message: ({ nodes }) =>
      `the grace period is not in force until ${nodes.join(", ")} ${nodes.length === 1 ? "has" : "have"} acknowledged it: a short interruption may stop resources or fence a node`,
    remedy: ({ nodes }) =>
      `start paceline on ${nodes.join(", ")}; to remove a node that is gone: paceline node remove ${nodes[0]}`,
    example: { nodes: ["node2"] },
  }),
};
