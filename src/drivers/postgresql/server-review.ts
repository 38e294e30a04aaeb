import type { ServerReview } from "../../replication/replication-steps.ts";
import type { ServerObserver } from "./server-observer.ts";

export async function reviewServer(server: ServerObserver): Promise<ServerReview> {
  const [[file, error] = []] = await server
    .sql([
      "SELECT sourcefile || ':' || sourceline, error FROM pg_file_settings WHERE error IS NOT NULL AND error <> 'setting could not be applied'",
    ])
    .catch(() => []);
  if (error === undefined) return {};
  return { problem: `${file}: ${error} | correct the file`, rejectsReload: true };
}
