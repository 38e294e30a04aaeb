import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { startSettings } from "../../src/daemon/definition/start-settings.ts";
import { writeOfflineSettings } from "../../src/io/storage/offline-settings-file.ts";

test("a daemon keeps its key file unless it was moved or set offline", () => {
  const directory = mkdtempSync(join(tmpdir(), "paceline-start-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [old, edited, set] = ["old", "edited", "set"].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  for (const path of [old, edited, set]) writeFileSync(path, "");
  const naming = (path: string) =>
    loadDefinition(`cluster: c\nnodes: { a: 10.0.0.1 }\nmessaging: { key-file: ${path} }`)
      .definition!;
  const start = () => startSettings(directory, naming(edited), naming(old));
  expect(start()).toEqual({ keyFile: old, offline: {} });
  rmSync(old);
  expect(start()).toEqual({ keyFile: edited, offline: { "messaging.key-file": edited } });
  const offline = { "messaging.port": "7701", "messaging.key-file": set };
  writeOfflineSettings(directory, offline);
  expect(start()).toEqual({ keyFile: set, offline });
});
