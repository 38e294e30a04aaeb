import type { Command } from "commander";
import { type CommandMaker, commandGroup, type OptionSpec } from "../common/command-maker.ts";
import { collect } from "../common/program-options.ts";
import type { ImportCibOptions } from "./import-cib.ts";
import type { ImportCorosyncOptions } from "./import-corosync.ts";
import type { ImportKeepalivedOptions } from "./import-keepalived.ts";
import type { ImportHaresourcesOptions } from "./import-text.ts";
import type { ImportOptions } from "./imported-cluster.ts";

const STRICT: OptionSpec = [
  "--strict",
  "fail if a resource, constraint, group member or scheduler is lost",
];

const COMMON: readonly OptionSpec[] = [
  ["--cluster <name>", "the cluster's name (default: as in the file)"],
  ["--address <node=address>", "an address of a node, where the file has none", collect],
  STRICT,
  ["-o, --output <file>", "write to this file (default: print)"],
];

const COROSYNC: OptionSpec = [
  "--corosync <file>",
  "a corosync.conf that is not beside the file: addresses, name and quorum",
];

const SBD_DISK: OptionSpec = ["--sbd-disk <path>", "the first SBD_DEVICE, if the file names none"];

/** `paceline import …`. */
export function addImportCommands(program: Command, maker: CommandMaker): void {
  const group = commandGroup(program, "import", "write a definition from another manager's files");
  maker.add<ImportCibOptions>(
    group,
    "cib <file>",
    "from a Pacemaker CIB (cibadmin --query)",
    async (context, [file], options) =>
      (await import("./import-cib.ts")).importCibCommand(context, file ?? "", options),
    [
      ["--cluster <name>", "the cluster's name (default: as in the CIB)"],
      ["--address <node=address>", "an address of a node, which a CIB does not have", collect],
      COROSYNC,
      SBD_DISK,
      ["--devices-as-resources", "leave fencing devices as they are in the CIB: to compare plans"],
      STRICT,
      ["-o, --output <file>", "write to this file (default: print)"],
    ],
  );
  addTextImports(group, maker);
  maker.add<ImportKeepalivedOptions>(
    group,
    "keepalived [file...]",
    "from the keepalived.conf of each host: node1=FILE node2=FILE",
    async (context, files, options) =>
      (await import("./import-keepalived.ts")).importKeepalivedCommand(context, files, options),
    [
      ["--node <name=file>", "the file of a host (once for each)", collect],
      ["--cluster <name>", "the cluster's name (default: derived from the first instance)"],
      ["--address <node=address>", "an address of a node, where the file has none", collect],
      STRICT,
      ["-o, --output <file>", "write to this file (default: print)"],
    ],
  );
}

/** Adds the imports from crm, pcs, corosync, Heartbeat, ldirectord and rgmanager files. */
function addTextImports(group: Command, maker: CommandMaker): void {
  maker.add<ImportOptions>(
    group,
    "crm <file>",
    "from the text of `crm configure show`, or from crm commands",
    async (context, [file], options) =>
      (await import("./import-text.ts")).importCrmCommand(context, file ?? "", options),
    [...COMMON, COROSYNC, SBD_DISK],
  );
  maker.add<ImportOptions>(
    group,
    "pcs <file>",
    "from pcs command lines (never executed), or the text or JSON of `pcs config`",
    async (context, [file], options) =>
      (await import("./import-text.ts")).importPcsCommand(context, file ?? "", options),
    [...COMMON, COROSYNC, SBD_DISK],
  );
  maker.add<ImportCorosyncOptions>(
    group,
    "corosync <file>",
    "from a corosync.conf: nodes, links and quorum, and the cib.xml beside it",
    async (context, [file], options) =>
      (await import("./import-corosync.ts")).importCorosyncCommand(context, file ?? "", options),
    [
      ...COMMON,
      SBD_DISK,
      ["--cib <file>", "read the resources from this file: a CIB, or the output of crm or pcs"],
    ],
  );
  maker.add<ImportHaresourcesOptions>(
    group,
    "haresources <file>",
    "from Heartbeat 1, with the ha.cf beside the file",
    async (context, [file], options) =>
      (await import("./import-text.ts")).importHaresourcesCommand(context, file ?? "", options),
    [...COMMON, ["--ha-cf <file>", "the ha.cf, if it is elsewhere"]],
  );
  maker.add<ImportOptions>(
    group,
    "ldirectord <file>",
    "from an ldirectord.cf: load-balanced services",
    async (context, [file], options) =>
      (await import("./import-ldirectord.ts")).importLdirectordCommand(
        context,
        file ?? "",
        options,
      ),
    COMMON,
  );
  maker.add<ImportOptions>(
    group,
    "rgmanager <file>",
    "from the cluster.conf of cman and rgmanager",
    async (context, [file], options) =>
      (await import("./import-text.ts")).importRgmanagerCommand(context, file ?? "", options),
    COMMON,
  );
}
