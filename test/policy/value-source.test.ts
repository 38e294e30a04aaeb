import { expect, test } from "vitest";
import { readCib } from "../../src/interop/cib/cib-reader.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { block, cibText } from "../interop/cib-parts.ts";
import { NOW, options } from "./unpack/unpacked.ts";

/** Where `web` starts if a rule forbids the nodes whose `is` is another than the value named. */
function placeBy(source: string, value: string): string | undefined {
  const node = (id: number, values: Readonly<Record<string, string>>) =>
    `<node id="${id}" uname="node${id}">${block("instance_attributes", `n${id}`, values)}</node>`;
  const { definition, status } = readCib(
    cibText({
      options: options({ "fencing-enabled": "false" }),
      nodes: node(1, { is: "none" }) + node(2, { is: "blue", site: "b" }),
      resources: `<primitive id="web" class="ocf" provider="heartbeat" type="blue">
        ${block("instance_attributes", "p", { colour: "blue" })}
        <instance_attributes id="q"><rule id="qr" score="0">
          <expression id="qe" attribute="site" operation="eq" value="b"/></rule>
          <nvpair id="qp" name="there" value="blue"/></instance_attributes>
        ${block("meta_attributes", "m", { shade: "blue" })}</primitive>`,
      constraints: `<rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY">
        <expression id="e" attribute="is" operation="ne" value="${value}" value-source="${source}"/>
        </rule></rsc_location>`,
    }),
  );
  return plan(definition!, status!, NOW).summary[0]?.to;
}

test.each([
  ["a parameter", "param", "colour"],
  ["a parameter that it has on one node only", "param", "there"],
  ["a meta attribute", "meta", "shade"],
  ["what the resource is", "meta", "type"],
])("a rule may compare with %s", (_, source, value) => {
  expect(placeBy(source, value)).toBe("node2");
});

test.each([
  ["param", "shade"],
  ["meta", "colour"],
])("a value that %s does not have is like none", (source, value) => {
  expect(placeBy(source, value)).toBeUndefined();
});
