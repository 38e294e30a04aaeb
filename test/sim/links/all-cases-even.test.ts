import { testHalfOfCases } from "./case-batches.ts";

testHalfOfCases(2);
