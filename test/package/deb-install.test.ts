import { DEB, testInstallation } from "./one-machine.ts";

testInstallation(DEB);
