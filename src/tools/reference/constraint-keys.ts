import type { EntrySection } from "./entry-section.ts";
import { NONE, prose, REQUIRED, usually } from "./key-default.ts";

export const CONSTRAINTS: EntrySection = {
  title: "Constraints",
  tables: [
    {
      places: ["constraints"],
      introduction:
        "The section `constraints` has four lists, which [placement](placement.md#constraints) explains:",
      keys: {
        location: [NONE, "Scores for the nodes of a resource."],
        colocation: [NONE, "Resources that run together or apart."],
        order: [NONE, "Resources that start one after another."],
        ticket: [NONE, "Resources that need a ticket."],
      },
    },
    {
      places: ["constraints.location[]"],
      introduction: "A `location` constraint:",
      keys: {
        resource: [NONE, "The resource or tag, optionally with a role, as in `db:Promoted`."],
        pattern: [
          NONE,
          "A POSIX extended regular expression for resources, instead of `resource`. A leading `!` negates it.",
        ],
        sets: [NONE, "Sets of resources, instead of `resource`."],
        node: [NONE, "The node that gets the score."],
        rule: [NONE, "A rule that selects the nodes, instead of `node`."],
        rules: [NONE, "Several rules, each with its own score."],
        score: [prose("required, unless each rule has its own"), "The score to add."],
        role: [prose("any"), "The role of a promotable resource to which it applies."],
        discovery: [
          "always",
          "Whether the resource is probed on these nodes: `always`, `never`, or `exclusive` for only there.",
        ],
        expires: [NONE, "The date and time at which the constraint ends."],
        id: [prose("generated"), "A name for the constraint."],
      },
    },
    {
      places: ["constraints.location[].rules[]"],
      introduction: "An entry of `rules`:",
      keys: {
        rule: [REQUIRED, "The condition."],
        score: [prose("that of the constraint"), "The score where it holds."],
        "score-attribute": [NONE, "A node attribute whose value is the score."],
        role: [prose("that of the constraint"), "The role to which it applies."],
        id: [prose("generated"), "A name for the rule."],
      },
    },
    {
      places: ["constraints.colocation[]"],
      introduction: "A `colocation` constraint:",
      keys: {
        resource: [NONE, "The resource that follows, optionally with a role."],
        with: [NONE, "The resource that it follows, optionally with a role."],
        sets: [NONE, "Sets of resources, instead of those two."],
        score: ["INFINITY", "Positive for the same node, negative for different nodes."],
        role: [prose("any"), "The role of `resource`."],
        "with-role": [prose("any"), "The role of `with`."],
        instance: [
          prose("all"),
          "The number of one instance of `resource`. The constraint is ignored, with an error in the log, unless that clone is `globally-unique` or has `clone-max: 1`.",
        ],
        "with-instance": [prose("all"), "The number of one instance of `with`."],
        "node-attribute": [
          prose("the node's name"),
          "Nodes with the same value of this attribute count as one place.",
        ],
        influence: [
          prose("the meta attribute critical"),
          "Whether the preferences of `resource` can move `with`.",
        ],
        id: [prose("generated"), "A name for the constraint."],
      },
    },
    {
      places: ["constraints.order[]"],
      introduction: "An `order` constraint:",
      keys: {
        first: [
          NONE,
          "The resource that acts first, optionally with an action, as in `db:promote`.",
        ],
        // biome-ignore lint/suspicious/noThenProperty: a key of the definition
        then: [NONE, "The resource that acts afterwards, optionally with an action."],
        sets: [NONE, "Sets of resources, instead of those two."],
        kind: ["Mandatory", "`Mandatory`, `Optional` or `Serialize`."],
        score: [NONE, "The older form of `kind`: 0 means `Optional`."],
        symmetrical: [
          usually("true", "false for Serialize"),
          "The opposite actions run in the reverse order.",
        ],
        "first-action": ["start", "`start`, `stop`, `promote` or `demote`."],
        "then-action": [
          prose("that of first; start if either is a tag or template"),
          "The same for `then`.",
        ],
        "first-instance": [prose("all"), "The number of one instance of `first`."],
        "then-instance": [
          prose("all"),
          "The number of one instance of `then`. If that clone is not `globally-unique`, the order applies to all instances.",
        ],
        "require-all": ["true", "If false, one running instance of a clone in `first` is enough."],
        id: [prose("generated"), "A name for the constraint."],
      },
    },
    {
      places: ["constraints.ticket[]"],
      introduction: "A `ticket` constraint:",
      keys: {
        ticket: [REQUIRED, "The name of the ticket."],
        resource: [NONE, "The resource that needs it, optionally with a role."],
        sets: [NONE, "Sets of resources, instead of `resource`."],
        role: [prose("any"), "The role that needs the ticket."],
        "loss-policy": [
          usually("stop", "demote for the role Promoted"),
          "The response to a revoked ticket: `stop`, `demote`, `freeze` or `fence`.",
        ],
        id: [prose("generated"), "A name for the constraint."],
      },
    },
    {
      places: [
        "constraints.location[].sets[]",
        "constraints.colocation[].sets[]",
        "constraints.order[].sets[]",
        "constraints.ticket[].sets[]",
      ],
      introduction: "An entry of `sets` is a list of resources, or has these keys:",
      keys: {
        members: [REQUIRED, "The resources."],
        sequential: ["true", "The constraint also applies among the members, in their order."],
        "require-all": ["true", "In an order, whether the next set needs all members or only one."],
        role: [prose("any; in a location, that of the constraint"), "The role of the members."],
        action: ["start", "In an order, the action of the members."],
        kind: [prose("that of the constraint"), "In an order, the kind among the members."],
        score: [prose("that of the constraint"), "The score among the members."],
        ordering: [
          "group",
          "In a colocation, `group` makes each member follow the one before it, and `listed` the one after it.",
        ],
        id: [prose("generated"), "A name for the set."],
      },
    },
  ],
};
