import { HELPER_EXIT, type Helper, type HelperContext, HelperError } from "./helper-context.ts";

/** The commands that OCF agents call (agents/helpers/), loaded on demand. */
const HELPERS: Readonly<Record<string, () => Promise<Helper>>> = {
  crm_attribute: async () => (await import("./attribute-helpers.ts")).crmAttribute,
  crm_master: async () => (await import("./attribute-helpers.ts")).crmMaster,
  attrd_updater: async () => (await import("./attribute-helpers.ts")).attrdUpdater,
  crm_standby: async () => (await import("./standby-helper.ts")).crmStandby,
  crm_node: async () => (await import("./node-helper.ts")).crmNode,
  crm_mon: async () => (await import("./monitor-helper.ts")).crmMon,
  crm_simulate: async () => (await import("./simulate-helper.ts")).crmSimulate,
  cibadmin: async () => (await import("./monitor-helper.ts")).cibadmin,
  crm_resource: async () => (await import("./resource-helper.ts")).crmResource,
  crm_failcount: async () => (await import("./resource-helper.ts")).crmFailcount,
  paceline_state: async () => (await import("./state-helper.ts")).pacelineState,
};

/** Runs a helper command and returns its exit code; a refused request is reported as Pacemaker's tools do. */
export async function runHelper(context: HelperContext, args: readonly string[]): Promise<number> {
  const { command } = context;
  const load = HELPERS[command];
  if (load === undefined) {
    context.err(`${command}: no such helper command\n`);
    return HELPER_EXIT.usage;
  }
  try {
    return await (await load())(context, args);
  } catch (error) {
    const { exit, message } = explained(error);
    context.err(`${command}: ${message}\n`);
    return exit;
  }
}

const EXITS: Readonly<Record<string, number>> = {
  NOT_QUORATE: HELPER_EXIT.quorum,
  UNKNOWN_NODE: HELPER_EXIT.noSuch,
  UNKNOWN_RESOURCE: HELPER_EXIT.noSuch,
  NODE_OFFLINE: HELPER_EXIT.noSuch,
  UNSUPPORTED: HELPER_EXIT.unimplemented,
  BAD_REQUEST: HELPER_EXIT.usage,
};

const UNREACHABLE: ReadonlySet<string> = new Set([
  "NO_DAEMON",
  "NO_RUN_DIR",
  "NO_ANSWER",
  "CONNECTION_LOST",
  "NO_DC",
  "TIMED_OUT",
]);

function explained(error: unknown): { exit: number; message: string } {
  if (error instanceof HelperError) return error;
  if (!(error instanceof Error)) return { exit: HELPER_EXIT.error, message: "failed" };
  const { message } = error;
  const code = "code" in error ? String(error.code) : "";
  // Agents search the output for "not connected".
  if (UNREACHABLE.has(code)) {
    return { exit: HELPER_EXIT.disconnected, message: `not connected: ${message}` };
  }
  return { exit: EXITS[code] ?? HELPER_EXIT.error, message };
}
