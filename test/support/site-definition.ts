import { loadDefinition } from "../../src/config/load-definition.ts";

/** The nodes are numbered in this order, and a `*` marks a witness. */
export const THREE_SITES = "east east west west office*";

export function siteText(resources: string, rest = "", layout = THREE_SITES): string {
  const nodes = layout.split(" ").map((word, index) => {
    const site = word === "-" ? "" : `, site: ${word.replace("*", ", role: witness")}`;
    return `  node${index + 1}: { addresses: [10.77.0.${index + 1}]${site} }\n`;
  });
  const properties = rest.includes("properties:") ? "" : "properties: { fencing-enabled: false }\n";
  return `cluster: sim
nodes:
${nodes.join("")}messaging: { transport: unicast, advert-interval: 200ms }
resources: { ${resources} }
${properties}${rest}
`;
}

export function siteDefinition(...args: Parameters<typeof siteText>) {
  const { definition, diagnostics } = loadDefinition(siteText(...args));
  if (definition === undefined) throw new Error(JSON.stringify(diagnostics));
  return definition;
}
