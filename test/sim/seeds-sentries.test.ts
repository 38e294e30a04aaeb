import { testSeeds } from "./seed-batches.ts";

testSeeds("sentries", 8);
