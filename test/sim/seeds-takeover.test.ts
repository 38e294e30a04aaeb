import { testSeeds } from "./seed-batches.ts";

testSeeds("takeover", 100);
