import { runBlocking, STANDARD_PATH } from "../process/start-process.ts";

/** Leaves the resolver time to try a second server (resolv.conf(5)). */
const TIMEOUT_MS = 12_000;

/** Returns the addresses of a valid host name, or none. It blocks, so a running daemon must not call it. */
export function lookUpHost(name: string): string[] {
  const found = getent("ahosts", name);
  // Debian's /etc/hosts maps the host's own name to 127.0.1.1.
  const isShadowed = found.length > 0 && found.every((each) => /^(127\.|::1$)/.test(each));
  return isShadowed ? [...found, ...getent("-s", "dns", "ahosts", name)] : found;
}

function getent(...args: string[]): string[] {
  try {
    const options = { env: { ...process.env, PATH: STANDARD_PATH }, timeout: TIMEOUT_MS };
    return (
      runBlocking(["getent", ...args], options)
        .toString()
        .match(/^\S+(?=\s+STREAM)/gm) ?? []
    );
  } catch {
    return [];
  }
}
