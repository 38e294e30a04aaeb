import type { ControlClient } from "../../io/control/control-client.ts";
import { RunFiles } from "../../io/storage/run-files.ts";
import type { ControlRequest } from "../../model/reports/control.ts";
import { overrideWords } from "../../model/text/override-words.ts";
import { plain } from "../../views/format/paint.ts";
import { authorOf } from "../common/cli-context.ts";
import { overrideFor } from "../common/override-change.ts";
import type { Adoption } from "./adoption.ts";
import type { StateItem } from "./former-manager.ts";

/** In the run directory: for each copied item, a line with the request that removes it. */
const TRANSFER_FILE = "adopt.copied";

interface Transfer {
  readonly text: string;
  readonly set: ControlRequest;
  readonly remove: ControlRequest;
}

/**
 * Copies the former manager's state to paceline. That state can change until the manager is prepared, so a
 * repetition also removes the items that have gone since, even if an earlier command copied them.
 */
export async function transferState(adoption: Adoption, client: ControlClient): Promise<void> {
  const { context, manager, definition, node } = adoption;
  const files = new RunFiles(context.runDir, (message) => context.err(`warning: ${message}\n`));
  const items = await manager.state(definition, node, context.now());
  const transfers = items.map((item) => transferOf(adoption, item));
  const wanted = new Map(transfers.map((each) => [JSON.stringify(each.remove), each]));
  const copied = files.read(TRANSFER_FILE).split("\n").filter(Boolean);
  if (wanted.size + copied.length === 0) return;
  for (const line of copied)
    if (!wanted.has(line)) await client.request(JSON.parse(line) as ControlRequest);
  files.write(TRANSFER_FILE, [...wanted.keys()].join("\n"));
  for (const [line, { text, set }] of wanted) {
    await client.request(set);
    if (!copied.includes(line)) context.out(`carried over: ${plain(text)}\n`);
  }
}

export async function showLostState({ context, manager, definition }: Adoption): Promise<void> {
  for (const each of (await manager.lostState?.(definition, context.now())) ?? []) {
    context.err(
      `warning: ${plain(each)} is not carried over, because the definition has no such resource\n→ if you renamed it, keep the old name, and use paceline resource rename after the hand-over\n`,
    );
  }
}

function transferOf({ context, manager }: Adoption, item: StateItem): Transfer {
  switch (item.kind) {
    case "attribute": {
      const { scope, name, value } = item;
      return {
        text: `${scope} attribute ${name}`,
        set: { method: "attribute", action: "set", scope, name, value },
        remove: { method: "attribute", action: "delete", scope, name },
      };
    }
    case "override": {
      const { spec, expires } = item;
      const reason = `carried over from ${manager.name}`;
      const override = { ...overrideFor(context, spec, { reason }), ...(expires && { expires }) };
      return {
        text: overrideWords({ ...override, at: context.now() }),
        set: { method: "override-set", override },
        remove: { method: "override-remove", ids: [override.id] },
      };
    }
    case "ticket": {
      const { ticket, action } = item;
      const set = { method: "ticket", action, ticket, author: authorOf(context) } as const;
      return {
        text: `ticket ${ticket} is ${action === "grant" ? "granted" : "in standby"}`,
        set,
        remove: { ...set, action: action === "grant" ? "revoke" : "activate" },
      };
    }
  }
}
