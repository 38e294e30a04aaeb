import { DefinitionReport, inOrder } from "../../config/yaml/definition-report.ts";
import { SourceText } from "../../config/yaml/source-text.ts";
import { readYamlTree } from "../../config/yaml/yaml-tree.ts";
import type { WallTime } from "../../core/units.ts";
import { formatScore } from "../../model/definition/score.ts";
import { type IdleCheck, idleChecks } from "../../policy/outcome/idle-checks.ts";
import type { CheckedSource } from "../common/definition-source.ts";

/** Adds warnings for checks that can never cause a failover because other scores outweigh them. */
export function checkFailovers(source: CheckedSource, now: WallTime): CheckedSource {
  const { definition, diagnostics } = source;
  if (definition === undefined || definition.checks.length === 0) return source;
  const text = new SourceText(source.text, source.file);
  const report = new DefinitionReport(text);
  const tree = readYamlTree(source.text, new DefinitionReport(text));
  const section =
    tree?.kind === "map" ? tree.entries.find(({ key }) => key === "checks")?.value : undefined;
  for (const idle of idleChecks(definition.policy, now)) {
    for (const { name } of definition.checks.filter((each) => each.attribute === idle.attribute)) {
      const span =
        section?.kind === "map"
          ? section.entries.find(({ key }) => key === name)?.keySpan
          : undefined;
      const message = `check ${name} can never cause a failover${reasonOf(idle)}`;
      report.warning("CHECK_WITHOUT_EFFECT", span, message, hintOf(name, idle));
    }
  }
  return { ...source, diagnostics: inOrder([...diagnostics, ...report.diagnostics()]) };
}

function reasonOf({ stays }: IdleCheck): string {
  if (stays === undefined) return "";
  const { resource, node, score, other } = stays;
  const rest =
    other === undefined
      ? "and can run nowhere else"
      : `and ${formatScore(other.score)} on ${other.node}`;
  return `: where it fails, ${resource} still has a score of ${formatScore(score)} on ${node}, ${rest}`;
}

function hintOf(name: string, { stays }: IdleCheck): string {
  const subject = stays?.resource ?? "the resource";
  return `${subject}: { requires: ${name} } moves it in any case; a weight must outweigh prefer and stickiness`;
}
