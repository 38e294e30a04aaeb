import {
  chownSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { note } from "../../src/core/note.ts";
import { DefinitionFile } from "../../src/daemon/definition/definition-file.ts";
import { LocalProblems } from "../../src/daemon/local-problems.ts";
import { withLocalView } from "../../src/daemon/local-view.ts";
import type { Diagnostic } from "../../src/model/definition/diagnostic.ts";
import type { ControlReply } from "../../src/model/reports/control.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { NOW, report } from "../cli/report-fixture.ts";
import { lacks, ROOT_USER } from "../support/prerequisites.ts";

let dir: string;
let file: DefinitionFile;
let localProblems: LocalProblems;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "paceline-file-"));
  localProblems = new LocalProblems("node1", "/srv/cluster.key");
  file = new DefinitionFile(join(dir, "cluster.yaml"));
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

function asked(): StatusReport {
  const reply: ControlReply = { ok: true, result: report() };
  const seen = withLocalView({ method: "status" }, reply, { file, localProblems }, NOW);
  if (!seen.ok) throw new Error("refused");
  return seen.result as StatusReport;
}

const differs = (): boolean | undefined => asked().definition?.localFileDiffers;

test("a file that was edited and not applied shows in the status", () => {
  file.replace("cluster: a\n", "now");
  expect(differs()).toBe(false);
  writeFileSync(file.path, "cluster: a # edited\n");
  expect(differs()).toBe(true);
});

test("a linked file is replaced at its target, and keeps its mode", () => {
  const place = join(dir, "in-git.yaml");
  writeFileSync(place, "cluster: a\n", { mode: 0o640 });
  symlinkSync("in-git.yaml", file.path);
  file.replace("cluster: a\n", "now");
  file.replace("cluster: b\n", "now");
  expect(lstatSync(file.path).isSymbolicLink()).toBe(true);
  expect(readFileSync(place, "utf8")).toBe("cluster: b\n");
  expect(statSync(place).mode & 0o777).toBe(0o640);
});

test.skipIf(lacks(ROOT_USER))("a replaced file keeps its owner", () => {
  writeFileSync(file.path, "cluster: a\n");
  chownSync(file.path, 12, 34);
  file.replace("cluster: a\n", "now");
  file.replace("cluster: b\n", "now");
  expect(readFileSync(file.path, "utf8")).toBe("cluster: b\n");
  expect(statSync(file.path)).toMatchObject({ uid: 12, gid: 34 });
});

test("a switch that forgets the group for many is one warning", () => {
  for (const node of ["node3", "node2", "node3"]) {
    localProblems.handleNote(
      note("warn", "group-missed", "", { node, group: "239.255.77.1" }),
      NOW,
    );
  }
  const said = asked().warnings.filter(({ code }) => code === "MULTICAST_MISSED");
  expect(said.map(({ message }) => message)).toEqual([
    "node1: node2, node3 do not receive what this node sends to the multicast group 239.255.77.1; they also get copies at their own addresses",
  ]);
});

describe("a file that was edited while no daemon ran", () => {
  const copy = () => join(dir, "copy.yaml");
  /** The next daemon, after one that had put `cluster: a` in force. */
  const restarted = (edited: string): DefinitionFile => {
    new DefinitionFile(file.path, copy()).replace("cluster: a\n", "now");
    writeFileSync(file.path, edited);
    file = new DefinitionFile(file.path, copy());
    file.noticeEdit();
    return file;
  };

  test("is left alone while the cluster still goes by what it was edited from", () => {
    expect(restarted("cluster: a # edited\n").replace("cluster: a\n", "now")).toEqual({
      edited: true,
    });
    expect(readFileSync(file.path, "utf8")).toBe("cluster: a # edited\n");
    expect(differs()).toBe(true);
    expect(file.replace("cluster: a # edited\n", "later")).toEqual({});
    expect(differs()).toBe(false);
  });

  test("gives way to a definition that others have changed meanwhile", () => {
    const { kept } = restarted("cluster: a # edited\n").replace("cluster: a # by others\n", "now");
    expect(kept?.as).toBe(`${file.path}.before-now`);
    expect(readFileSync(file.path, "utf8")).toBe("cluster: a # by others\n");
    const hints = () => asked().warnings.map(({ hint }) => hint);
    expect(hints()).toEqual([expect.stringContaining(`paceline config diff ${kept?.as};`)]);
    rmSync(kept?.as ?? "");
    expect(hints()).toEqual([]);
  });

  test("is nothing new if others were faster with the same edit", () => {
    expect(restarted("cluster: b\n").replace("cluster: b\n", "now")).toEqual({});
  });
});

test("a byte-order mark, which was never committed, is no difference", () => {
  writeFileSync(file.path, "\ufeffcluster: a\n");
  expect(file.replace("cluster: a\n", "now")).toEqual({});
  expect(differs()).toBe(false);
});

test("so does one that is gone", () => {
  file.replace("cluster: a\n", "now");
  rmSync(file.path);
  expect(differs()).toBe(true);
});

test("once it is applied, or put back, all is well again", () => {
  file.replace("cluster: a\n", "now");
  writeFileSync(file.path, "cluster: a # edited\n");
  expect(differs()).toBe(true);
  file.replace("cluster: a # edited\n", "later");
  expect(differs()).toBe(false);
  writeFileSync(file.path, "cluster: b\n");
  expect(differs()).toBe(true);
  writeFileSync(file.path, "cluster: a # edited\n");
  expect(differs()).toBe(false);
});

test("a daemon starts with a file that earlier releases took, mistakes and all", () => {
  writeFileSync(
    file.path,
    "cluster: a\nnodes: { n: 10.0.0.1 }\nresources: { d: { agent: dummy, params: { state:/x } } }\n",
  );
  expect(file.load()).toMatchObject({ definition: { advice: [{ code: "NO_SPACE" }] } });
});

test("before the cluster has committed anything there is nothing to differ from", () => {
  writeFileSync(file.path, "cluster: a\n");
  expect(differs()).toBe(false);
});

test("the definition of the cluster replaces its own earlier one without keeping that: history has it", () => {
  file.replace("cluster: a\n", "first");
  expect(file.replace("cluster: a # second\n", "second")).toEqual({});
  file.expect("cluster: a # second\n");
  expect(file.replace("cluster: a # third\n", "third")).toEqual({});
  expect(readdirSync(dir)).toEqual(["cluster.yaml"]);
});

describe("a text that somebody wrote and never applied", () => {
  const committed = "cluster: a\nnodes: { node1: 10.0.0.1 }\n";
  const mine = `${committed}resources: { more: { agent: dummy } }\n`;

  function changesOf(written: string): readonly string[] | undefined {
    writeFileSync(file.path, written);
    return file.replace(committed, "now").kept?.changes;
  }

  test("is kept beside the one that replaces it, which says what it would have changed", () => {
    writeFileSync(file.path, mine);
    expect(file.expect(committed)).toBe(true);
    expect(readFileSync(file.path, "utf8")).toBe(mine);
    const as = `${file.path}.before-now`;
    const changes = ["resource more is added (ocf:paceline:dummy)"];
    expect(file.replace(`${committed}# second\n`, "now")).toEqual({ kept: { as, changes } });
    expect(readFileSync(as, "utf8")).toBe(mine);
  });

  test("may be no definition", () => {
    expect(changesOf("cluster: a\n")).toEqual([
      "nothing: it has errors (the definition has no `nodes`)",
    ]);
  });

  test("may differ in comments only", () => {
    expect(changesOf(`${committed}# mine\n`)).toEqual(["nothing: only comments or layout differ"]);
  });

  test("may be another one altogether: a few lines will do", () => {
    const agents = Array.from({ length: 40 }, (_, index) => `  r${index}: { agent: dummy }\n`);
    const changes = changesOf(`${committed}resources:\n${agents.join("")}`) ?? [];
    expect(changes.length).toBe(11);
    expect(changes.at(-1)).toBe("and 30 more");
  });
});

test("other answers are passed on as they are", () => {
  file.replace("cluster: a\n", "now");
  rmSync(file.path);
  const reply: ControlReply = { ok: true, result: {} };
  expect(withLocalView({ method: "config-history" }, reply, { file, localProblems }, NOW)).toBe(
    reply,
  );
});

describe("what is wrong with the node that is asked", () => {
  const link = { link: 0, address: "10.0.0.1" };
  const told = () => asked().warnings.map(({ message, hint }) => `${message} → ${hint}`);

  test("a link that cannot be used is said first, until it can", () => {
    const message = "link 0 (10.0.0.1) does not work: bind EADDRINUSE 10.0.0.1:7700";
    const fields = { ...link, code: "EADDRINUSE", port: 7700 };
    localProblems.handleNote(note("warn", "link-unusable", message, fields), NOW);
    expect(told()).toEqual([
      `node1 can neither send nor receive on a link: ${message} → another program or daemon is using that port: see \`ss -ulpn\``,
    ]);
    localProblems.handleNote(note("info", "link-usable", "works again", link), NOW);
    expect(told()).toEqual([]);
  });

  test("so are frames under another key, while they arrive", () => {
    const fields = { reason: "not-authentic", from: "10.0.0.3", count: 1 };
    localProblems.handleNote(note("warn", "frames-dropped", "…", fields), NOW - 60_000);
    expect(told()).toEqual([
      "10.0.0.3 uses a different key with the same id, so node1 rejects what it sends → copy /srv/cluster.key from a healthy node to the other, mode 0600",
    ]);
    localProblems.handleNote(note("info", "frames-dropped", "…", { reason: "noise" }), NOW);
    localProblems.handleNote(note("warn", "frames-dropped", "…", fields), NOW - 200_000);
    expect(told()).toEqual([]);
  });

  test("a node that was no part of the definition, until it is heard", () => {
    const fields = { reason: "unknown-sender", from: "10.0.0.3", count: 1 };
    localProblems.handleNote(note("warn", "frames-dropped", "…", fields), NOW - 1_000);
    expect(told()).toHaveLength(1);
    localProblems.peerHeard();
    expect(told()).toEqual([]);
  });

  test("a node that large datagrams do not reach, until they do", () => {
    const node = { node: "node2" };
    localProblems.handleNote(note("warn", "large-dropped", "Dropped.", node), NOW - 900_000);
    expect(told()).toEqual([expect.stringContaining("paceline node check node2")]);
    localProblems.handleNote(note("info", "large-pass", "They pass.", node), NOW);
    expect(told()).toEqual([]);
  });

  test("and a disk that takes nothing, until it does", () => {
    const problem = {
      severity: "error",
      code: "X",
      message: "it is full.",
      hint: "free some space",
    };
    localProblems.storage(problem as Diagnostic);
    expect(told()).toEqual([
      "node1 cannot write its state, so it takes no part in decisions: it is full. → free some space",
    ]);
    localProblems.storage(undefined);
    expect(told()).toEqual([]);
  });
});
