/** The process-wide monotonic clock, in milliseconds. Readings of different threads are comparable. */
export function monotonic(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
