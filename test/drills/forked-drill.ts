/** Runs one drill for `run.ts`. A lab blocks its process at times, so parallel labs cannot share one. */
import { runDrill } from "./drill.ts";

const say = (line: string): void => {
  process.send!(line);
};
const result = await runDrill({ ...JSON.parse(process.argv[2]!), say });
process.send!(result, () => process.exit(0));
