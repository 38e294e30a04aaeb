import { writeFile } from "node:fs/promises";
import { hasSecrets } from "../../config/yaml/definition-secrets.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";

/** Writes a definition that was made for somebody; an existing one is somebody's work. */
export async function writeNewFile(context: CliContext, file: string, text: string): Promise<void> {
  try {
    await writeFile(file, text, { flag: "wx", mode: hasSecrets(text) ? 0o600 : 0o644 });
  } catch (error) {
    if ((error as { code?: unknown }).code !== "EEXIST") throw error;
    throw new CliError("FILE_EXISTS", `${file} already exists: nothing was written`);
  }
  context.out(`wrote ${file}; check it with: paceline config check ${file}\n`);
}
