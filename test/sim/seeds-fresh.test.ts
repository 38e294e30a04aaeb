import { currentCommit } from "../../src/tools/build/checkout.ts";
import { testSeeds } from "./seed-batches.ts";

// Each commit gets new seeds, and the same ones in every run.
const offset = 1_000 + Number.parseInt(currentCommit()?.slice(0, 6) ?? "0", 16);
testSeeds((fixed) => fixed.map((seed) => offset + seed));
