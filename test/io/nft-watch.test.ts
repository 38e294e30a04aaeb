import { execFileSync, spawn } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { WATCH } from "../../src/io/forwarding/nft-watch.ts";
import { byLine } from "../../src/io/process/process-output.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

test.skipIf(lacks(NAMESPACES, "nft", "nsenter"))("this nft reports a deleted table", async () => {
  const monitor = spawn("unshare", ["--net", "sh", "-c", `echo ready; ${WATCH}`]);
  onTestFinished(() => void monitor.stdin.end());
  let output = "";
  for (const stream of [monitor.stdout, monitor.stderr])
    stream.on("data", (text) => (output += text));
  await expect.poll(() => output).toContain("ready");
  const change = "add table inet paceline; delete table inet paceline";
  // The monitor does not say when it has begun to listen.
  await expect
    .poll(() => {
      execFileSync("nsenter", [`--net=/proc/${monitor.pid}/ns/net`, "nft", change]);
      return output;
    })
    .toMatch(/^delete table inet paceline\b/m);
});

test("an event of nft monitor is recognized wherever its output is split", () => {
  const output = "delete table inet other\ndelete table inet paceline\n";
  for (let at = 0; at <= output.length; at++) {
    const lines: string[] = [];
    const listener = byLine((line) => lines.push(line));
    for (const chunk of [output.slice(0, at), output.slice(at)]) listener(Buffer.from(chunk));
    expect(lines).toEqual(["delete table inet other", "delete table inet paceline"]);
  }
});
