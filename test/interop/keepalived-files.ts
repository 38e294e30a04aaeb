import { expect } from "vitest";
import {
  type ImportKeepalivedOptions,
  importKeepalivedCommand,
} from "../../src/cli/import/import-keepalived.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { Definition } from "../../src/model/definition/definition.ts";
import { capture } from "../cli/captured-context.ts";
import { INPUT_DIRECTORY } from "./input-files.ts";

export const ADDRESS = { address: ["a=10.0.0.1"] };
export const ADDRESSES = { address: ["a=10.0.0.1", "b=10.0.0.2"] };

/** The definition that it prints; it must be one without errors. */
export function imported(files: readonly string[], options: ImportKeepalivedOptions = {}): string {
  return importedWhole(files, options).text;
}

export function importedWhole(
  files: readonly string[],
  options: ImportKeepalivedOptions = {},
): { readonly text: string; readonly definition: Definition } {
  const { context, texts } = capture();
  importKeepalivedCommand(context, files, options);
  const { definition, diagnostics } = loadDefinition(texts.out);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  return { text: texts.out.replace(INPUT_DIRECTORY, ""), definition: definition! };
}

export function instance(priority: number, more = ""): string {
  return `
vrrp_instance WEB {   ! as in every tutorial
    interface eth0
    virtual_router_id 51
    priority ${priority}
    ${more}
    virtual_ipaddress {
        10.0.0.100/24
    }
}`;
}
