import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const LOG = join(import.meta.dirname, "../../dist/io/log/log.js");

/** Writes so many lines of 1000 characters, says on standard error that it goes on, and then one more each 10 ms. */
const SPEAKER = `
import { createLog } from ${JSON.stringify(LOG)};
const log = createLog({ level: "info", format: "text" }, "node1");
for (let i = 0; i < 3000; i++) log.info({ event: "line" }, "x".repeat(1000));
console.error("goes on");
setInterval(() => log.info({ event: "more" }, "later"), 10);
`;

function speak(stdout: "pipe" | number) {
  const args = ["--input-type=module", "--eval", SPEAKER];
  return spawn(process.execPath, args, { stdio: ["ignore", stdout, "pipe"] });
}

test("a log that nobody reads does not stop the daemon, and later says what is lost", async () => {
  const speaker = speak("pipe");
  try {
    const [said] = await once(speaker.stderr!, "data");
    expect(String(said)).toBe("goes on\n");
    let text = "";
    speaker.stdout!.setEncoding("utf8");
    for await (const chunk of speaker.stdout!) {
      text += chunk;
      if (text.includes("log-lost")) break;
    }
    expect(text).toMatch(
      / warn +node1: \d+ lines of this log are lost: nobody read it \[log-lost lines=\d+\]/,
    );
  } finally {
    speaker.kill("SIGKILL");
  }
});

test("nor does a full disk", async () => {
  const full = openSync("/dev/full", "w");
  const speaker = speak(full);
  try {
    const [said] = await once(speaker.stderr!, "data");
    expect(String(said)).toBe("goes on\n");
    expect(speaker.exitCode).toBeNull();
  } finally {
    speaker.kill("SIGKILL");
    closeSync(full);
  }
});
