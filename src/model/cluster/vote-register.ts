import { isCount, isFields, isText } from "../../core/json-fields.ts";
/**
 * The register that an exclusive tie-breaker (arbiter or shared disk) keeps for a cluster. It lists
 * the nodes whose votes count, and changes only by compare-and-swap. Only one side of a split can
 * win it, and the loser stays excluded until the winner's DC readmits it. No clock is involved, so
 * neither a slow machine nor a late answer can grant it twice.
 */
export interface RegisterState {
  /** Grows by one with each change; a swap names the number that it replaces. */
  readonly number: number;
  /** The nodes whose votes count, sorted by name. */
  readonly electorate: readonly string[];
}

export type RegisterRequest =
  | { readonly kind: "read" }
  /** Succeeds only if the register has that number; 0 means that it does not exist yet. */
  | { readonly kind: "swap"; readonly number: number; readonly electorate: readonly string[] };

/** The kinds of tie-breaker, in order of precedence. */
export type TieBreakerMeans = "arbiter" | "disk" | "ping";

/** A request to the tie-breaker. It is answered at most once, and repeated if the answer is lost. */
export interface TieBreakerAsk {
  readonly id: number;
  readonly means: TieBreakerMeans;
  /** Absent for ping. */
  readonly request?: RegisterRequest;
}

export type TieBreakerAnswer =
  /** The register after the request; undefined if this cluster has none. */
  | {
      readonly kind: "register";
      readonly state: RegisterState | undefined;
      /** For a disk: how often each node has written its slot. A rising count shows that the node is alive. */
      readonly beats?: Readonly<Record<string, number>>;
    }
  /** Which of the ping targets answered. */
  | { readonly kind: "pinged"; readonly reached: readonly string[] }
  | { readonly kind: "failed"; readonly detail: string };

/** Larger than any cluster. A register with more nodes is invalid. */
export const ELECTORATE_MAX = 256;

/** The register after the request. The same object if nothing changed. */
export function applyToRegister(
  state: RegisterState | undefined,
  request: RegisterRequest,
): RegisterState | undefined {
  if (request.kind === "read" || request.number !== (state?.number ?? 0)) return state;
  return { number: request.number + 1, electorate: [...request.electorate].sort() };
}

export function isSameElectorate(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && [...a].sort().join("\n") === [...b].sort().join("\n");
}

export function isRegisterState(value: unknown): value is RegisterState {
  if (!isFields(value)) return false;
  const { number, electorate } = value;
  return isCount(number) && number > 0 && isElectorate(electorate);
}

export function isElectorate(value: unknown): value is readonly string[] {
  if (!Array.isArray(value) || value.length === 0 || value.length > ELECTORATE_MAX) return false;
  return value.every((name) => isText(name) && /^[\w.-]{1,64}$/.test(name));
}
