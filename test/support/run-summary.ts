import type { Reporter, TestCase, TestModule, TestSuite } from "vitest/node";

const SLOWEST_SHOWN = 10;
const UNEXPLAINED = { name: "an unnamed prerequisite", isOptional: false };

/** Ends a run with the slowest files and the skipped tests. In CI, an unexpected skip fails the run. */
export default class RunSummary implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    if (modules.length > SLOWEST_SHOWN) printSlowest(modules);
    // A failed hook skips tests too, but the failure has been reported.
    const skipping = modules.filter((module) => module.ok() && skippedIn(module) > 0);
    printSkipped(skipping);
    const unexpected = skipping.filter((module) =>
      lacksOf(module).some((lack) => !lack.isOptional),
    );
    if (!process.env["CI"] || unexpected.length === 0) return;
    console.error("\nCI must run all tests, but these files skipped some:");
    for (const { relativeModuleId } of unexpected) console.error(`  ${relativeModuleId}`);
    process.exitCode = 1;
  }
}

function printSlowest(modules: readonly TestModule[]): void {
  const seconds = (module: TestModule): number => module.diagnostic().duration / 1000;
  console.log("Slowest files:");
  for (const module of modules
    .toSorted((a, b) => seconds(b) - seconds(a))
    .slice(0, SLOWEST_SHOWN)) {
    console.log(`${seconds(module).toFixed(1).padStart(7)} s  ${module.relativeModuleId}`);
  }
}

function printSkipped(modules: readonly TestModule[]): void {
  const byReason = new Map<string, string[]>();
  for (const module of modules) {
    const reason = [...new Set(lacksOf(module).map(({ name }) => name))].join("; ");
    const line = `    ${module.relativeModuleId} (${skippedIn(module)})`;
    const names = [...module.children].flatMap(skippedNames).map((name) => `\n      ${name}`);
    byReason.set(reason, [...(byReason.get(reason) ?? []), line + names.join("")]);
  }
  console.log(modules.length === 0 ? "\nSkipped tests: none" : "\nSkipped tests:");
  for (const [reason, lines] of byReason) {
    console.log([`  needs ${reason}`, ...lines.sort()].join("\n"));
  }
}

/** A group that is skipped as a whole is named once. */
function skippedNames(item: TestCase | TestSuite): string[] {
  if (item.type === "test") return item.result().state === "skipped" ? [item.name] : [];
  return item.state() === "skipped" ? [item.name] : [...item.children].flatMap(skippedNames);
}

/** Tests that a name filter (`-t`) excludes are reported as skipped too; they do not count. */
function skippedIn({ children, project }: TestModule): number {
  const filter = project.globalConfig.testNamePattern;
  return [...children.allTests("skipped")].filter(
    ({ fullName }) => filter?.test(fullName.replaceAll(" > ", " ")) ?? true,
  ).length;
}

export function lacksOf(module: TestModule): readonly (typeof UNEXPLAINED)[] {
  return module.meta().lacks ?? [UNEXPLAINED];
}
