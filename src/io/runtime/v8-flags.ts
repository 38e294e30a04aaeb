import { setFlagsFromString } from "node:v8";

/*
 * V8 takes bytecode only while its flags are as they were when it was made (FlagList::Hash in src/flags/flags.cc).
 * That goes for the bytecode of Node's own modules too, so the daemon loads with as few of them as it can. A module that
 * is loaded with other flags is compiled, and once more by the next thread: Node replaces the bytecode that all threads
 * share (BuiltinLoader::LookupAndCompileInternal in src/node_builtins.cc). So this file imports only node:v8,
 * and main.ts loads it first.
 */

/** The heap has been laid out by the flag in the first line of `pacelined`; only a further thread would read it. */
export function forgetHeapSize(): void {
  setFlagsFromString("--max-semi-space-size=0");
}

/**
 * V8 reads this flag when it makes a thread: the messaging thread compiles its hot functions itself. Helper threads
 * would do that at ordinary priority, and garbage collection has to wait until they pause. On a busy machine that
 * silenced the messaging thread for up to 775 ms at a time; without helpers it was 10 ms.
 */
export function compileAlone(isAlone: boolean): void {
  setFlagsFromString(isAlone ? "--no-concurrent-recompilation" : "--concurrent-recompilation");
}

/** For when all is loaded. V8 would drop what was not used for a while, and compile it anew in the takeover. */
export function keepBytecode(): void {
  setFlagsFromString("--no-flush-bytecode");
}

/**
 * For when all is loaded. Optimized together with those that it calls, a function stops the messaging thread twice
 * as long; neither that thread nor the engine is measurably faster for it.
 */
export function optimizeSingly(): void {
  setFlagsFromString("--no-turbo-inlining");
}

/**
 * For when all is loaded. A takeover takes new ways through optimized code, which V8 then discards. If that code had
 * left objects out, V8 sweeps the whole heap before it makes them (TranslatedValue::GetValue in
 * src/deoptimizer/translated-state.cc): 15 to 27 ms before the first start, on a DC with 1000 resources.
 */
export function allocateAllObjects(): void {
  setFlagsFromString("--no-turbo-escape");
  if (Number.parseInt(process.versions.node, 10) >= 24) {
    setFlagsFromString("--no-maglev-escape-analysis");
  }
}

/**
 * For when all is loaded. A thread that makes little garbage would give half of its young generation back after each
 * collection, and map it anew for the next (Heap::ShouldResizeNewSpace in src/heap/heap.cc). To map memory, the messaging
 * thread waits for any thread of the daemon that is doing so too (Linux, mmap_lock), and that one for a processor: on a
 * busy machine for a third of a second. What the flag implies is applied only at the start of a process.
 * Later versions are left alone: there it also lifts the time limit of a marking step (src/heap/incremental-marking.cc).
 */
export function keepYoungGeneration(): void {
  if (process.versions.node.startsWith("20.")) setFlagsFromString("--predictable");
}
