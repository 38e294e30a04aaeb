import {
  type Check,
  has,
  isFields,
  isFlag,
  isInteger,
  isNumber,
  isText,
  listOf,
  optional,
} from "../../core/json-fields.ts";

const isCoordination = has({ term: isInteger, acting: isFlag });
const isRecord = has({
  id: isText,
  operation: isText,
  intervalMs: isInteger,
  callId: isInteger,
  rc: isInteger,
  status: isInteger,
});
const isHistory = has({
  resource: isText,
  agentClass: isText,
  agentType: isText,
  operations: listOf(isRecord),
});
/** The fields that a full status and a delta share. */
const STATUS = {
  node: isText,
  incarnation: isInteger,
  revision: isInteger,
  history: listOf(isHistory),
  inFlight: listOf(isText),
  unprobed: optional(listOf(has({ resource: isText }))),
  ownWork: optional(listOf(has({ operation: isText, since: isNumber, timeoutMs: isNumber }))),
  checksVersion: optional(isInteger),
};

/** The required fields of each message type. */
const SHAPES: Readonly<Record<string, Check>> = {
  raft: () => true,
  collect: has({ by: isCoordination }),
  status: has({ by: isCoordination, status: has({ ...STATUS, attributes: valuesOf(isText) }) }),
  delta: has({
    by: isCoordination,
    delta: has({
      ...STATUS,
      attributes: valuesOf((value) => value === null || isText(value)),
      fromRevision: isInteger,
      forgotten: listOf(isText),
    }),
  }),
  order: has({ by: isCoordination, order: isOrder }),
  done: has({ by: isCoordination, key: isText, ok: isFlag }),
  result: has({
    by: isCoordination,
    result: has({ key: isText, node: isText, resource: isText, term: isInteger, record: isRecord }),
  }),
  ask: has({ id: isInteger, request: has({ method: isText }) }),
  answer: has({ id: isInteger, reply: has({ ok: isFlag }) }),
  "self-fence": has({ by: isCoordination, key: isText, reason: isText }),
  "counted-off": has({ by: isCoordination, id: isText, mustStop: isFlag }),
  "still-active": has({ id: isText, resources: listOf(isText), remedy: optional(isText) }),
  unfence: has({ by: isCoordination, key: isText, device: isText, timeoutMs: isInteger }),
  device: isDeviceMessage,
  disk: has({ detail: optional(isText) }),
  "accept-loss": has({ author: isText }),
  confirmed: has({ target: isText, author: isText }),
  "choose-state": has({ author: isText }),
  "former-records": has({ takeovers: listOf(isText), changed: optional(valuesOf(isText)) }),
  recovery: isRecoveryMessage,
  holds: has({
    holds: listOf(has({ code: isText, nodes: listOf(isText), resources: listOf(isText) })),
  }),
  clock: has({ wall: isNumber }),
  load: has({ part: isNumber }),
  "back-soon": has({ forMs: isInteger }),
  "back-soon-noted": () => true,
  awaited: has({ node: isText, incarnation: isInteger, forMs: isNumber }),
  "ask-me": has({ term: optional(isInteger) }),
  leaving: has({ active: optional(listOf(has({ resource: isText, role: isText }))) }),
  definition: has({ version: isInteger, text: isText, epoch: optional(isText) }),
  failbacks: has({
    waiting: listOf(has({ resource: isText, node: isText, since: isInteger, at: isInteger })),
  }),
  history: () => true,
};

/** Whether a value is a message of a known type with all required fields. */
export function hasMessageShape(value: unknown): boolean {
  const type = isFields(value) ? value["t"] : undefined;
  if (!isText(type) || !Object.hasOwn(SHAPES, type)) return false;
  return SHAPES[type]?.(value) === true;
}

function isDeviceMessage(value: unknown): boolean {
  if (!isFields(value) || !has({ key: isText, step: isText })(value)) return false;
  if (value["step"] === "result")
    return has({ outcome: has({ ok: isFlag, detail: isText }) })(value);
  const command = has({
    device: isText,
    agent: isText,
    action: isText,
    target: isText,
    params: valuesOf(isText),
    timeoutMs: isNumber,
  });
  return value["step"] !== "call" || has({ by: isCoordination, command })(value);
}

const RECOVERY_STEPS: Readonly<Record<string, Check>> = {
  survey: has({ survivors: listOf(isText) }),
  state: has({
    state: has({
      ...{ epoch: isText, lastIndex: isInteger, lastTerm: isInteger },
      ...{ hasVote: isFlag, absent: listOf(isText), summary: isFields },
    }),
  }),
  continue: has({
    ...{ survivors: listOf(isText), off: listOf(isText) },
    ...{ keeper: isText, epoch: isText, author: isText },
  }),
  done: () => true,
  refused: has({ failure: has({ code: isText, message: isText }) }),
};

function isRecoveryMessage(value: unknown): boolean {
  const step = isFields(value) && isText(value["id"]) ? value["step"] : undefined;
  return isText(step) && Object.hasOwn(RECOVERY_STEPS, step) && RECOVERY_STEPS[step]!(value);
}

function valuesOf(check: Check): Check {
  return (value) => isFields(value) && Object.values(value).every(check);
}

/** The contents of a request to run an agent are checked where they are used. */
function isOrder(value: unknown): boolean {
  if (!isFields(value) || !isText(value["kind"])) return false;
  return value["kind"] === "execute"
    ? has({ request: has({ term: isInteger }) })(value)
    : isInteger(value["term"]);
}
