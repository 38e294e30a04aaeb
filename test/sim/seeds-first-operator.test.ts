import { testOperatorSeeds } from "./seed-batches.ts";

testOperatorSeeds((fixed) => fixed.slice(0, 1));
