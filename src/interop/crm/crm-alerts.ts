import type { XmlElement } from "../../core/xml/xml-element.ts";
import { element } from "../cib/cib-builder.ts";
import { type CrmCursor, readValues } from "./crm-cursor.ts";

/** `alert ID PATH [attributes …] [meta …] [select …] [to RECIPIENT …] …` (parse_alert in crmsh/parse.py). */
export function readAlert(words: CrmCursor): XmlElement {
  const offset = words.offset;
  const id = words.take("a name");
  const path = words.take("a path");
  const children: XmlElement[] = [];
  const recipients: { offset: number; value: string; parts: XmlElement[] }[] = [];
  let parts = children;
  while (!words.isDone) {
    const at = words.offset;
    const word = words.take("to, attributes, meta or select").toLowerCase();
    if (word === "to") {
      words.match(/^\{$/);
      parts = [];
      recipients.push({ offset: at, value: words.take("a recipient"), parts });
    } else if (word === "}") {
      // The following words apply to the alert again.
      parts = children;
    } else if (word === "attributes" || word === "meta") {
      const kind = word === "meta" ? "meta_attributes" : "instance_attributes";
      parts.push(readValues(words, kind, `${id}-${recipients.length}-${kind}`));
    } else if (word === "select") children.push(readSelection(words, at));
    else if (!word.startsWith("description=")) words.fail(`${word} is not allowed here`);
  }
  const to = recipients.map((each, index) => {
    const fields = { id: `${id}-recipient-${index + 1}`, value: each.value };
    return element("recipient", each.offset, fields, each.parts);
  });
  return element("alert", offset, { id, path }, [...children, ...to]);
}

/** `select nodes fencing resources attributes { NAME … }`; without a brace `attributes` begins a block. */
function readSelection(words: CrmCursor, offset: number): XmlElement {
  const kinds: XmlElement[] = [];
  while (/^(nodes|fencing|resources|attributes)$/.test(words.next ?? "")) {
    if (words.next === "attributes" && words.afterNext !== "{") break;
    const kind = words.take("nodes");
    const named: XmlElement[] = [];
    if (words.match(/^\{$/)) {
      for (let name = words.take("}"); name !== "}"; name = words.take("}")) {
        named.push(element("attribute", offset, { id: name, name }));
      }
    }
    kinds.push(element(`select_${kind}`, offset, {}, named));
  }
  return element("select", offset, {}, kinds);
}
