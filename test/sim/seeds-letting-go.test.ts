import { testSeeds } from "./seed-batches.ts";

testSeeds("letting-go", 25);
