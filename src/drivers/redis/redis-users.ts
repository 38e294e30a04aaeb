/* ACL rules. Passwords have one character per byte, and an empty one stands for none. */
import { createHash } from "node:crypto";
import { bytesOf, type Command } from "./redis-session.ts";

/** INFO lets a replica's agent measure its lag while the passwords of the default users differ. */
const RIGHTS = ["+psync", "+replconf", "+ping", "+info"];

function hashRule(password: string): string {
  return `#${createHash("sha256").update(bytesOf(password)).digest("hex")}`;
}

/** The first password is that of the running server. The others let replicas in that have already changed theirs. */
function passwordRules(passwords: readonly string[]): string[] {
  return passwords[0] ? passwords.filter(Boolean).map(hashRule) : ["nopass"];
}

export function grantCommand(user: string, passwords: readonly string[]): Command {
  return ["ACL", "SETUSER", user, "reset", "on", ...passwordRules(passwords), ...RIGHTS];
}

/** Whether the rules from ACL LIST are those of `grantCommand`. */
export function isGranted(rules: readonly string[], passwords: readonly string[]): boolean {
  const wanted = ["on", ...passwordRules(passwords), ...RIGHTS];
  return (
    wanted.every((rule) => rules.includes(rule)) &&
    rules.every((rule) => !/^(#|nopass$)/.test(rule) || wanted.includes(rule))
  );
}

/** Whether a user with these rules accepts a password. */
export function accepts(rules: readonly string[], password: string): boolean {
  const matching = ["nopass", hashRule(password), `>${password}`];
  return !rules.includes("off") && matching.some((rule) => rules.includes(rule));
}
