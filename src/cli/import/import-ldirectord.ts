import { propertiesFor } from "../../interop/keepalived/keepalived-cluster.ts";
import { KeepalivedRemarks } from "../../interop/keepalived/keepalived-remarks.ts";
import { readLdirectord } from "../../interop/ldirectord/ldirectord-services.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { readForeignText, readingFile, refuseOtherKind } from "../simulate/cib-text.ts";
import { withHeader, writeChecked } from "./import-output.ts";
import { givenAddresses, type ImportOptions } from "./imported-cluster.ts";

/** `paceline import ldirectord FILE`: converts the virtual services of an ldirectord.cf. */
export function importLdirectordCommand(
  context: CliContext,
  file: string,
  options: ImportOptions,
): ExitCode {
  const text = readForeignText(file, context.err);
  refuseOtherKind(file, text, "ldirectord");
  const found = new KeepalivedRemarks();
  const services = readingFile(file, () => readLdirectord(file, text, found));
  if (Object.keys(services).length === 0) {
    throw new CliError(
      "NOTHING_TO_IMPORT",
      `${file} has no virtual service that could be imported`,
      found.reason,
    );
  }
  const nodes = givenAddresses(options.address ?? []);
  const remarks = [
    ...(nodes.size === 0 ? ["- the text has no nodes; give them: --address NODE=ADDRESS"] : []),
    ...found.texts.map((each) => `- ${each}`),
    "- the cluster adds the address of each service to one node; remove it from Heartbeat or Pacemaker",
  ];
  const plain = {
    cluster: options.cluster ?? "imported",
    nodes: Object.fromEntries(nodes),
    properties: propertiesFor(nodes.size, remarks),
    services,
  };
  return writeChecked(context, withHeader("ldirectord", plain, remarks), options, found.losses);
}
