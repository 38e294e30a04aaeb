import { testSeeds } from "./seed-batches.ts";

// Odd and even seeds have a file each, so that two workers share them. `npm test` runs seed 1.
testSeeds((fixed) => fixed.slice(1).filter((seed) => seed % 2 === 0));
