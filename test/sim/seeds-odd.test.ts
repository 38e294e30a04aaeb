import { FIRST_SEEDS, testSeeds } from "./seed-batches.ts";

// Odd and even seeds have a file each, so that two workers share them.
testSeeds((fixed) => fixed.slice(FIRST_SEEDS.length).filter((seed) => seed % 2 === 1));
