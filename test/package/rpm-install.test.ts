import { RPM, testInstallation } from "./one-machine.ts";

testInstallation(RPM);
