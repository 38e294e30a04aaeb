import { Command, Option } from "commander";
import { VERSION_WITH_COMMIT } from "../core/version.ts";
import type { LogFormat, LogLevel } from "../io/log/log.ts";
import { DAEMON_EXIT } from "./common/exit-codes.ts";
import { runDaemon } from "./daemon.ts";

const LEVELS: readonly LogLevel[] = ["error", "warn", "info", "debug"];
const FORMATS: readonly LogFormat[] = ["text", "json"];

/** Parses the arguments of `pacelined` and runs a node or an arbiter. */
export async function runCommandLine(): Promise<void> {
  const options = readOptions();
  const log = { level: options.logLevel, format: options.logFormat };
  if (options.arbiter === true) {
    const { runArbiter } = await import("./arbiter/arbiter.ts");
    await runArbiter({
      listen: options.listen,
      keyFiles: options.keyFile ?? ["/etc/paceline/arbiter.key"],
      stateDir: options.stateDir,
      log,
    });
  } else {
    await runDaemon({
      config: options.config,
      ...(options.node === undefined ? {} : { node: options.node }),
      stateDir: options.stateDir,
      runDir: options.runDir,
      agentDirs: options.agentDir ?? [],
      log,
      watchdog: options.watchdog,
      ...(options.sysrq === undefined ? {} : { sysrqFile: options.sysrq }),
    });
  }
}

interface Options {
  config: string;
  node?: string;
  stateDir: string;
  runDir: string;
  agentDir?: string[];
  logLevel: LogLevel;
  logFormat: LogFormat;
  watchdog: string;
  sysrq?: string;
  arbiter?: boolean;
  listen: string;
  keyFile?: string[];
}

function readOptions(): Options {
  const program = daemonProgram();
  program.parse();
  return program.opts<Options>();
}

/** The options of `pacelined`. Its man page is generated from them. */
export function daemonProgram(): Command {
  return new Command("pacelined")
    .description("The paceline cluster daemon. Runs in the foreground.")
    .version(VERSION_WITH_COMMIT)
    .option("--config <file>", "the cluster definition", "/etc/paceline/cluster.yaml")
    .option(
      "--node <name>",
      "this node's name in the definition (default: by host name or address)",
    )
    .option(
      "--state-dir <dir>",
      "directory for the state that must survive a restart",
      "/var/lib/paceline",
    )
    .option("--run-dir <dir>", "directory for the control socket and the guardian", "/run/paceline")
    .option("--agent-dir <dir...>", "additional directories with paceline's own agents")
    .addOption(new Option("--log-level <level>").choices(LEVELS).default("info"))
    .addOption(
      new Option("--log-format <format>", "json: one object per line, for log collectors")
        .choices(FORMATS)
        .default("text"),
    )
    .option(
      "--watchdog <what>",
      "auto, none, software, software-reboot, or a device; used only with fencing-watchdog-timeout",
      "auto",
    )
    .addOption(
      new Option(
        "--sysrq <file>",
        "file that resets the machine when a letter is written to it",
      ).hideHelp(),
    )
    .option("--arbiter", "run as an arbiter: decide even splits for clusters, run nothing")
    .option("--listen <address:port>", "arbiter: where to listen", "0.0.0.0:7799")
    .option(
      "--key-file <file...>",
      "arbiter: a key file for all clusters, or CLUSTER=FILE for one cluster",
    )
    .exitOverride((error) => {
      process.exit(error.exitCode === 0 ? DAEMON_EXIT.ok : DAEMON_EXIT.stayDown);
    });
}
