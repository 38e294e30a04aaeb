import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { helpTopics } from "../../src/cli/common/help-topics.ts";
import { installerFiles, programFiles } from "../../src/cli/setup/program-files.ts";
import { MODULE_LIST, PROGRAMS } from "../../src/io/package-files.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { writeTree } from "../../src/tools/package/staged-tree.ts";

/** The program as in a .deb. It is outside the checkout, where Node.js would find missing modules. */
const { path: home, remove } = scratchDirectory("paceline-runtime");
beforeAll(() => writeTree(home, programFiles(ROOT, "")));
afterAll(remove);

function evaluate(script: string): string {
  const args = ["--input-type=module", "-e", script];
  return execFileSync(process.execPath, args, { cwd: home, encoding: "utf8" });
}

function filesIn(folder: string): string[] {
  return readdirSync(join(home, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}

test("Node.js finds everything that the packaged modules import, on demand too", () => {
  // Loading these would run a program.
  const starts = /\/(start-cli|start-daemon)\.js$/;
  const modules = filesIn("dist")
    .filter((file) => file.endsWith(".js") && !file.includes("/web/page/") && !starts.test(file))
    .filter((file) => !PROGRAMS.some((program) => file.endsWith(program)));
  const onDemand = filesIn("dist")
    .filter((file) => /\.c?js$/.test(file) && !file.endsWith("-driver.cjs"))
    .flatMap((file) =>
      [...readFileSync(file, "utf8").matchAll(/\b(?:import|require)\("([^"]+)"\)/g)].map(
        ([, name = ""]) => (name.startsWith(".") ? join(file, "..", name) : name),
      ),
    )
    .filter((name) => !starts.test(name));
  expect(onDemand).toEqual(expect.arrayContaining(["execa", "prom-client"]));
  const names = [...new Set([...modules, ...onDemand])].map((name) => name.replace(home, "."));
  const script = `for (const name of ${JSON.stringify(names)}) await import(name); console.log("loaded")`;
  expect(evaluate(script)).toBe("loaded\n");
});

test("the status page is complete", () => {
  const script = `console.log((await import("./dist/daemon/web/page-file.js")).readPage().html)`;
  const html = evaluate(script);
  expect(html).toContain("<script>");
  expect(html).not.toContain("<script src");
});

test("every help topic, the schema and the completion can be printed", () => {
  const script = `
    const { helpTopics, topicText } = await import("./dist/cli/common/help-topics.js");
    for (const topic of helpTopics()) if (await topicText(topic, (_, text) => text)) console.log(topic);`;
  expect(evaluate(script).trim().split("\n")).toEqual(helpTopics());
  const paceline = (...args: string[]): string =>
    `${execFileSync(process.execPath, [join(home, "dist/cli/main.js"), ...args])}`;
  expect(JSON.parse(paceline("config", "schema"))).toHaveProperty("properties.resources");
  expect(paceline("completion", "bash")).toContain("complete ");
});

test("the files that the agents and units name are packaged", () => {
  const text = [...filesIn("agents"), join(ROOT, "systemd/paceline.service")]
    .map((file) => readFileSync(file, "utf8"))
    .join("\n");
  const named = [...text.matchAll(/\bdist\/[^\s"]+|(?<=lib\/paceline\/)systemd\/\S+/g)].flatMap(
    ([name]) => ["mysql", "postgresql", "redis"].map((agent) => name.replace(/\$\{.*\}/, agent)),
  );
  expect(named).toEqual(
    expect.arrayContaining(["dist/bundle/redis-driver.cjs", "systemd/start-pause"]),
  );
  expect(named.filter((name) => !existsSync(join(home, name)))).toEqual([]);
});

test("a tarball can install itself", () => {
  const tarball = scratchDirectory("paceline-tarball");
  writeTree(tarball.path, installerFiles(ROOT, ""));
  const paths = (source: string) => installerFiles(source, "").map(({ path }) => path);
  expect(paths(tarball.path)).toEqual(paths(ROOT));
  expect(paths(ROOT)).toContain(`/${MODULE_LIST}`);
  tarball.remove();
});
