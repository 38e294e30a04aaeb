import { testFaultSeeds } from "./seed-batches.ts";

testFaultSeeds((fixed) => fixed.slice(0, 1));
