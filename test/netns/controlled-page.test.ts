import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { Browser, findBrowser } from "../support/browser.ts";
import { lacks, NAMESPACES, required } from "../support/prerequisites.ts";

const program = findBrowser();

const TOKEN = "c2l4dGVlbi1sZXR0ZXJz";

const definition = `cluster: shop
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
monitoring: { listen: 0.0.0.0:9770, open: true, control: true, token-file: KEYFILE.page }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24 } }
constraints:
  location: [{ resource: vip, node: node1, score: 50 }]
`;

describe.skipIf(
  lacks(
    NAMESPACES,
    required("Chromium", () => program !== undefined),
  ),
)("a cluster controlled from its page", () => {
  let lab: Lab;
  let browser: Browser;

  beforeAll(async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition });
    writeFileSync(join(lab.directory, "key.page"), `${TOKEN}\n`, { mode: 0o600 });
    for (const node of lab.nodes) node.start();
    await until("all is well", async () => {
      return (await lab.node("node2").paceline("wait", "5s", "--check")).code === 0;
    });
    browser = await Browser.open(program ?? "", lab.clientNamespace);
    await browser.call("Page.navigate", { url: "http://10.77.0.2:9770/" });
    await until("control is on offer", async () => /Token/.test(await browser.text("#control")));
  }, 120_000);
  afterAll(async () => {
    await browser?.close();
    lab?.close();
  });

  /** Chooses as a person does, and asks what it would do; `token`: typed before. */
  async function choose(of: string, what: string, token?: string): Promise<void> {
    const typed = token && `document.querySelector("#control-token").value = "${token}";`;
    await browser.evaluate(`{
      document.querySelector("#ask").close();
      const choose = (id, start) => {
        const select = document.querySelector(id);
        select.selectedIndex = [...select.options].findIndex((each) => each.text.startsWith(start));
        select.dispatchEvent(new Event("change"));
      };
      choose("#control-of", "${of}");
      choose("#control-do", "${what}");
      ${typed ?? ""}
      document.querySelector("#control button").click();
    }`);
  }
  const answer = (pattern: RegExp): Promise<boolean> =>
    until(String(pattern), async () => pattern.test(await browser.text("#ask-body")));
  const stateOf = (name: string): Promise<string> => browser.text(`[aria-label=${name}] .head`);

  test("without the token nothing is done, nor shown", async () => {
    await choose("node node1", "put in standby", "not-the-token-at-all");
    await answer(/the token is wrong/);
    expect(await browser.evaluate(`document.querySelector("#ask-do").hidden`)).toBe(true);
    expect((await lab.node("node1").ask({ method: "status" }))?.overrides).toEqual([]);
  }, 60_000);

  test("with it a person sees what would come of it, and then has it done", async () => {
    await until("it may be tried again", async () => {
      await choose("node node1", "put in standby", TOKEN);
      await until("an answer", async () => !/…/.test(await browser.text("#ask-body")));
      return /vip/.test(await browser.text("#ask-body"));
    });
    expect(await browser.text("#ask-body")).toMatch(/move\s+vip\s+node1 → node[23]/);
    expect(await stateOf("node1")).toMatch(/online/);
    await browser.shots("control");
    await browser.evaluate(`document.querySelector("#ask-do").click()`);
    await answer(/done: standby node1/);
    await until("it is seen", async () => /standby/.test(await stateOf("node1")));
    const report = await lab.node("node1").ask({ method: "status" });
    expect(report?.overrides).toMatchObject([
      { id: "standby:node1", author: expect.stringMatching(/^page 10\.77\.0\.\d+$/) },
    ]);
    await until("its end is on offer", async () =>
      /end standby/.test(await browser.text("#control")),
    );
    await choose("node node1", "end standby");
    await until("it is shown", async () => /Do it/.test(await browser.text("#ask .buttons")));
    await browser.evaluate(`document.querySelector("#ask-do").click()`);
    await until("it is back", async () => /online/.test(await stateOf("node1")));
    const logged = lab.node("node2").logTail(1_000);
    expect(logged).toMatch(/sent a wrong token/);
    expect(logged).not.toMatch(new RegExp(`${TOKEN}|not-the-token`));
  }, 60_000);
});
