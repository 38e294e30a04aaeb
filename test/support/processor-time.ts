/** The processor time that `work` takes. Unlike elapsed time, it does not grow on a busy machine. */
export function processorMs(work: () => void): number {
  const before = process.cpuUsage();
  work();
  return process.cpuUsage(before).user / 1000;
}
