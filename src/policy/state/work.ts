import type { Resource } from "./entities.ts";

/**
 * A computation that runs in slices, so that a large plan does not block the event loop. It yields
 * the work done since the previous yield, in units of roughly 10 microseconds.
 */
export type Work<T = void> = Generator<number, T>;

/**
 * Work that can yield other work and receive its result. The call stack does not grow with the
 * depth of nesting.
 */
export type NestedWork<T = void> = Generator<number | NestedWork<unknown>, T, unknown>;

/** Runs nested work on an explicit stack. */
export function* flat<T>(work: NestedWork<T>): Work<T> {
  const open: NestedWork<unknown>[] = [work];
  let answer: unknown;
  for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
    const { done, value } = top.next(answer);
    answer = undefined;
    if (done) {
      open.pop();
      answer = value;
    } else if (typeof value === "number") {
      yield value;
    } else {
      open.push(value);
    }
  }
  return answer as T;
}

/** Runs work to completion without pausing. */
export function finish<T>(work: Work<T>): T {
  for (;;) {
    const { done, value } = work.next();
    if (done) return value;
  }
}

/** Wraps a function as work with a single slice. */
// biome-ignore lint/correctness/useYield: it has nothing to do in between
export function* inOneGo<T>(act: () => T): Work<T> {
  return act();
}

/** Calls `act` for every resource, counting `units` for the resource and for each child. */
export function* forEach(
  resources: readonly Resource[],
  units: number,
  act: (resource: Resource) => void,
): Work {
  for (const resource of resources) {
    act(resource);
    yield units * (1 + resource.children.length);
  }
}

/**
 * The size of a slice. A plan for 1,000 resources on 32 nodes takes about 40 slices of a few
 * milliseconds each; a small cluster needs one.
 */
const SLICE_UNITS = 1_000;

/** Runs one slice, lengthened by the factor `times`. */
export function doSlice<T>(work: Work<T>, times = 1): IteratorResult<undefined, T> {
  for (let units = 0; units < SLICE_UNITS * times;) {
    const { done, value } = work.next();
    if (done) return { done, value };
    units += value;
  }
  return { done: false, value: undefined };
}
