import type { ElectionState } from "../contracts/node-facts.ts";
import { CoordinatorLink } from "./coordinator-link.ts";
import { DcChoice } from "./dc-choice.ts";
import { LeaveSequence } from "./leave-sequence.ts";

/** The state of the election, the link to the coordinator, and this node's leave. */
export class Leadership {
  election: ElectionState = { leads: false, ready: false, term: 0, leader: undefined };
  readonly attachment = new CoordinatorLink();
  readonly dcChoice = new DcChoice();
  readonly leave = new LeaveSequence();
}
