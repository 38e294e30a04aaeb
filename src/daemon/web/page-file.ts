import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { packageFile } from "../../io/package-files.ts";

export interface Page {
  readonly html: string;
  /** Content-Security-Policy: the page's own scripts and data of this host, and nothing else. */
  readonly policy: string;
}

/** Reads the page and inlines its scripts. */
export function readPage(): Page {
  const html = read("page.html").replace(
    /<script src="([a-z-]+\.js)"><\/script>/g,
    (_tag, file: string) => `<script>\n${read(file)}</script>`,
  );
  const hashes = [...html.matchAll(/<script>([\s\S]*?)<\/script>/g)].map(
    ([, script = ""]) => `'sha256-${createHash("sha256").update(script).digest("base64")}'`,
  );
  const policy = [
    "default-src 'none'",
    `script-src ${hashes.join(" ")}`,
    "style-src 'unsafe-inline'",
    "connect-src 'self'",
    "img-src data:",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join("; ");
  return { html, policy };
}

function read(name: string): string {
  return readFileSync(packageFile(`dist/daemon/web/page/${name}`), "utf8");
}
