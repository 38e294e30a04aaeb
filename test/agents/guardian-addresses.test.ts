import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { AGENT_PATHS, OWN_AGENT_DIR } from "../../src/io/agents/agent-lookup.ts";
import { guardWords, parseGuardList, quoted } from "../../src/io/guardian/guardian-lines.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ip, standInIp } from "./sandbox.ts";
import { VipLab } from "./vip-lab.ts";

describe.skipIf(lacks(NAMESPACES))("the guardian, without the help of any agent", () => {
  const lab = new VipLab(false);

  function putUp(places: readonly string[]): void {
    const input = places.map((place) => `addr add ${place}\n`).join("");
    expect(spawnSync("ip", ["-n", lab.here, "-batch", "-"], { input }).status).toBe(0);
  }

  /** The daemon dies and leaves these addresses; gives those that the host has afterwards. */
  function guard(addresses: readonly string[], PATH = process.env["PATH"]): string[] {
    const agent = { class: "ocf", provider: "paceline", type: "missing" };
    const entry = { resource: "r", agent, params: {}, env: {}, timeoutMs: 5_000, addresses };
    return guardBy(guardWords(entry, AGENT_PATHS), PATH);
  }

  function guardBy(words: string | undefined, PATH = process.env["PATH"]): string[] {
    const guardian = ["/bin/sh", `${OWN_AGENT_DIR}/lib/guardian`, lab.sandbox.dir, "t", "0"];
    const input = `set 1 ${words}\n`;
    const options = { input, env: { PATH }, timeout: 20_000, killSignal: "SIGKILL" } as const;
    expect(spawnSync("ip", ["netns", "exec", lab.here, ...guardian], options).status).toBe(0);
    const listed = ip(`-n ${lab.here} -o addr show scope global`);
    return [...listed.matchAll(/: (\S+) +inet6? (\S+)/g)].map(([, nic, at]) => `${at} ${nic}`);
  }

  const OWN = ["10.9.0.1/24 eth0", "fd09::1/64 eth0"];

  test("takes down a thousand addresses, and no other", () => {
    const four = Array.from({ length: 500 }, (_, i) => `10.8.${i >> 8}.${i & 255}`);
    const six = Array.from({ length: 500 }, (_, i) => `fd09::1:${i}`);
    putUp([...four.map((at) => `${at}/16 dev eth0`), ...six.map((at) => `${at}/64 dev eth0`)]);
    expect(guard([...four, ...six])).toEqual(OWN);
  });

  test.each(["FD09::A", "fd09:0:0:0:0:0:0:a", "fd09:0000::000a%eth0", "fd09::0.0.0.10"])(
    "knows an address that is spelt %s",
    (address) => {
      putUp(["fd09::a/64 dev eth0"]);
      expect(guard([address])).toEqual(OWN);
    },
  );

  test("knows them also in the list of an earlier release, which has them as they were written", () => {
    putUp(["fd09::a/64 dev eth0", "fd09::b/64 dev eth0", "10.9.0.100/24 dev eth0"]);
    const addresses = "FD09::A fd09:0:0:0:0:0:0:000b%eth0 10.9.0.100";
    const words = ["5", "r", addresses, "x=it's\nFD09::A", "--", "true"].map(quoted).join(" ");
    const inherited = parseGuardList(JSON.stringify([["r", words]])).get("r");
    expect(guardBy(inherited)).toEqual(OWN);
    expect(inherited).toBe(words.replace(addresses, "fd09::a fd09::b%eth0 10.9.0.100"));
  });

  test("takes an address off the interface that is named, or else off all", () => {
    const places = ["10.9.0.10/32", "10.9.0.100/32"];
    putUp(places.flatMap((at) => [`${at} dev lo`, `${at} dev eth0`]));
    expect(guard(["10.9.0.10%eth0", "10.9.0.100"])).toEqual(["10.9.0.10/32 lo", ...OWN]);
  });

  test("looks again where the list of addresses was interrupted", () => {
    putUp(["10.9.0.100/24 dev eth0"]);
    const path = standInIp(lab.sandbox.dir, { interrupted: 7 });
    expect(guard(["10.9.0.100"], path)).toEqual(OWN);
  });

  test("lets the stand-in heartbeats continue until the addresses are down", () => {
    const { dir } = lab.sandbox;
    putUp(["10.9.0.100/24 dev eth0"]);
    writeFileSync(`${dir}/interim.used`, "speaking\n");
    const path = standInIp(dir, { before: `cat ${dir}/interim.used >>${dir}/seen` });
    expect(guard(["10.9.0.100"], path)).toEqual(OWN);
    expect(readFileSync(`${dir}/seen`, "utf8")).toBe("speaking\nspeaking\n");
  });
});
