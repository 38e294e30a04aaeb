import { attribute, descendants, type XmlElement } from "../../core/xml/xml-element.ts";
import { parseHostMap } from "../../model/definition/host-map.ts";

/** Returns the nodes that constraints, fencing levels and fence devices name. */
export function nodesIn(cib: XmlElement): string[] {
  return [...descendants(cib)].flatMap((each) => {
    const name = attribute(each, "name");
    if (name !== "pcmk_host_list" && name !== "pcmk_host_map") {
      return attribute(each, "node") ?? attribute(each, "target") ?? [];
    }
    const value = attribute(each, "value") ?? "";
    if (name === "pcmk_host_list") return value.match(/[^\s,;]+/g) ?? [];
    return parseHostMap(value).map(({ node }) => node);
  });
}
