import { bundleFile, precompile } from "../io/runtime/precompiled.ts";

// Writes the daemon's bytecode. Run this with the daemon's Node.js binary and the flags in the first line of main.ts.
precompile(bundleFile("daemon"));
precompile(bundleFile("messaging"));
