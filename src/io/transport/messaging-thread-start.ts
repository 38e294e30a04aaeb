import { bundleFile, runPrecompiled } from "../runtime/precompiled.ts";

// The first file of the messaging thread; the program is messaging-worker-thread.ts.
runPrecompiled(bundleFile("messaging"));
