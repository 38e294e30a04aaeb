import type { RedisInstance } from "./redis-instance.ts";

export function diskProblem({ server: { files } }: RedisInstance): string | undefined {
  if (!files.hasAppendError && !files.hasSnapshotError) return undefined;
  return `Redis cannot save its data and may refuse writes | check the free space and the permissions of ${files.directory}`;
}
