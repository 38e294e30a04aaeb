import type { Instant, Millis } from "../../core/units.ts";

/** Large datagrams count as dropped after this many unanswered probes (RFC 8899 §5.1.2 suggests 3). */
const PROBES = 4;

/** The time until they are probed again (RFC 8899 §5.1.1, PMTU_RAISE_TIMER). */
const RAISE_MS: Millis = 600_000;

/**
 * Discovers the segment size for one peer: RFC 8899 with two sizes. Tunnels and firewalls that filter ICMP
 * drop large datagrams silently, so the large size is used only after a probe has arrived. A probe is a
 * padded duplicate of an acknowledged segment, which every release acknowledges at once and discards.
 */
export class SegmentSize {
  readonly wanted: number;
  readonly safe: number;
  /** Whether the wanted size passes; undefined if it is not known yet. */
  passes: boolean | undefined;
  #probe: { readonly transmission: number; readonly at: Instant } | undefined;
  #sent = 0;
  #restAt: Instant = Number.NEGATIVE_INFINITY;

  constructor(wanted: number, safe: number) {
    this.wanted = wanted;
    this.safe = Math.min(wanted, safe);
    if (wanted <= safe) this.passes = true;
  }

  /** Bytes of the next segment. */
  get bytes(): number {
    return this.passes === true ? this.wanted : this.safe;
  }

  /** Whether to send a probe now. Only one is in flight at a time. */
  wantsProbe(now: Instant, timeoutMs: Millis): boolean {
    if (this.passes === true || now < this.#restAt) return false;
    if (this.#probe === undefined) return true;
    if (now < this.#probe.at + timeoutMs) return false;
    if (this.#sent < PROBES) return true;
    this.#fail(now);
    return false;
  }

  probed(now: Instant, transmission: number): void {
    this.#sent += 1;
    this.#probe = { transmission, at: now };
  }

  /** That transmission has arrived. */
  arrived(transmission: number): void {
    if (this.#probe?.transmission !== transmission) return;
    this.passes = true;
    this.#probe = undefined;
  }

  #fail(now: Instant): void {
    this.passes = false;
    this.#probe = undefined;
    this.#sent = 0;
    this.#restAt = now + RAISE_MS;
  }
}
