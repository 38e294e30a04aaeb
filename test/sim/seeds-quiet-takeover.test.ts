import { testSeeds } from "./seed-batches.ts";

testSeeds("quiet-takeover", 8);
