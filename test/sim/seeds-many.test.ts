import { testSeeds } from "./seed-batches.ts";

testSeeds("many", 10);
