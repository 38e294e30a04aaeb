import { FIRST_SEEDS, testSeeds } from "./seed-batches.ts";

testSeeds(() => FIRST_SEEDS);
