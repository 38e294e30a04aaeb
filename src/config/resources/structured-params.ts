/* The parameters of built-in agents that may be written as YAML lists or maps. The agent gets each as one text. */
import type { AgentName } from "../../model/definition/policy-definition.ts";
import type { ValueEncoder } from "../values/attribute-sets.ts";
import { readWords } from "../values/value-readers.ts";
import { generatedValue, type Plain } from "../yaml/tree-building.ts";
import type { YamlValue } from "../yaml/yaml-tree.ts";
import { readMysqlParameters } from "./mysql-parameters.ts";
import { readHba } from "./postgresql-hba.ts";
import { readParameters } from "./postgresql-parameters.ts";

const ENCODERS: ReadonlyMap<string, ReadonlyMap<string, ValueEncoder>> = new Map([
  [
    "vip",
    new Map([
      ["ip", joinedBy(" ")],
      ["routes", joinedBy("; ")],
      ["rules", joinedBy("; ")],
    ]),
  ],
  [
    "mysql",
    new Map([
      ["parameters", alsoFromJson(readMysqlParameters)],
      ["never_confirm", joinedBy(" ")],
      ["never_promote", joinedBy(" ")],
    ]),
  ],
  [
    "postgresql",
    new Map([
      ["parameters", alsoFromJson(readParameters)],
      ["hba", alsoFromJson(readHba)],
      ["never_confirm", joinedBy(" ")],
      ["never_promote", joinedBy(" ")],
    ]),
  ],
]);

export function encodersOf(agent?: AgentName): ReadonlyMap<string, ValueEncoder> | undefined {
  return agent?.provider === "paceline" ? ENCODERS.get(agent.type) : undefined;
}

function joinedBy(separator: string): ValueEncoder {
  return (context, value, what) => {
    if (value.kind !== "list") return undefined;
    const words = readWords(context, value, what);
    return words.map(({ text }) => text).join(separator);
  };
}

/** The edit commands and generated definitions write a parameter as the text that the agent gets. */
function alsoFromJson(encode: ValueEncoder): ValueEncoder {
  return (context, value, what) => encode(context, fromJson(value), what);
}

function fromJson(value: YamlValue): YamlValue {
  if (value.kind !== "scalar" || !/^\s*[[{]/.test(value.text)) return value;
  try {
    const asText = (_: string, each: unknown): unknown =>
      typeof each === "object" ? (each ?? "") : String(each);
    return generatedValue(JSON.parse(value.text, asText) as Plain, value.span);
  } catch {
    return value;
  }
}
