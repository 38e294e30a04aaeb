import { testFaults } from "./drbd-faults.ts";

testFaults(16, 30);
