import { bundleFile, precompile } from "../io/runtime/precompiled.ts";
import { compileAlone, forgetHeapSize } from "../io/runtime/v8-flags.ts";

// Makes the bytecode of the daemon's programs, each with the flags that are set when it is loaded. To be run with
// those in the first line of main.ts, and by the Node.js that will run the daemon.
forgetHeapSize();
precompile(bundleFile("daemon"));
compileAlone(true);
precompile(bundleFile("messaging"));
