import { testFaults } from "./drbd-faults.ts";

testFaults(1, 15);
