import { onTestFinished } from "vitest";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { Browser, findBrowser } from "../support/browser.ts";
import { required } from "../support/prerequisites.ts";
import type { RoomMachine } from "./room.ts";

export const CHROMIUM = required("Chromium", () => findBrowser() !== undefined);

/** Opens the status page on the machine's loopback interface, and waits until it shows the machine. */
export async function openPage(machine: RoomMachine, timeoutMs?: number): Promise<Browser> {
  const { name } = machine;
  const browser = await Browser.open(findBrowser() ?? "", await machine.reachLoopback(9770));
  onTestFinished(() => browser.close());
  await until(
    "the page's port is open",
    async () => {
      const { errorText } = await browser.call("Page.navigate", { url: "http://localhost:9770/" });
      return errorText === undefined;
    },
    timeoutMs,
  );
  await until(
    `the page shows that ${name} is online`,
    async () => /online/.test(await browser.text(`[aria-label=${name}] .head`)),
    timeoutMs,
  ).catch(async (error) => {
    throw new Error(`${error.message}; the page says: ${await browser.text("body")}`);
  });
  return browser;
}
