import { type Words, wordsFrom } from "../../core/code-words.ts";
import { spanText } from "../../core/span-text.ts";
import type { Contact } from "../reports/status-codes.ts";

const CONTACT: Words<Contact> = {
  NEVER: ({ by, forMs }) => `never heard by ${by}, which was started ${spanText(forMs)} ago`,
  SILENT: ({ agoMs }) => `not heard for ${spanText(agoMs)}`,
  CRASHED: ({ agoMs }) => `its daemon crashed ${spanText(agoMs)} ago`,
  HANGS: () => "its daemon hangs",
  DEAF: ({ nodes }) => `heard, but does not hear ${nodes.join(", ")}`,
  CUT: ({ nodes }) => `alive, but cut off from ${nodes.join(", ")}`,
  APART: ({ by, nodes }) =>
    `${by} continues without this side, which is cut off from ${nodes.join(", ")}`,
  MENDED: ({ nodes, leftMs }) =>
    `in contact with ${nodes.join(", ")} again, and joins in ${spanText(leftMs)} if that lasts`,
  ELSEWHERE: ({ address }) => `sends from ${address}, which is not one of its addresses`,
  UNREADABLE: ({ cause }) => UNREADABLE[cause],
  JOINING: () => "about to join",
};

const UNREADABLE = {
  key: "heard, but it has a different key",
  version: "heard, but its release is incompatible with this one",
} as const;

/** Returns undefined without a code, or for a code from a newer release. */
export function contactWords(contact: Contact | undefined): string | undefined {
  return contact === undefined ? undefined : wordsFrom(CONTACT, contact);
}

/** Returns undefined if no action is needed or another message gives the advice. */
export function contactAdvice(node: string, contact: Contact): string | undefined {
  switch (contact.code) {
    case "CRASHED":
    case "HANGS":
      return `on ${node}: journalctl -u paceline`;
    case "UNREADABLE":
      return contact.cause === "key"
        ? `copy the key file of a healthy node to ${node}, mode 0600`
        : "upgrade one release at a time";
    case "ELSEWHERE":
    case "MENDED":
    case "JOINING":
      return undefined;
    default:
      return `check the connection: paceline node check ${node}`;
  }
}
