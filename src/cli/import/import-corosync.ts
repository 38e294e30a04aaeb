import { writePlain } from "../../config/write/plain-writer.ts";
import { foreignFile } from "../../config/yaml/foreign-files.ts";
import type { CorosyncCluster, CorosyncNode } from "../../interop/corosync/corosync-conf.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { CIB_MAX, readForeignText } from "../simulate/cib-text.ts";
import { importCibCommand } from "./import-cib.ts";
import { writeChecked } from "./import-output.ts";
import { importCrmCommand, importPcsCommand } from "./import-text.ts";
import { givenAddresses, type ImportOptions } from "./imported-cluster.ts";
import { cibBeside, readCorosync } from "./imported-corosync.ts";

export interface ImportCorosyncOptions extends ImportOptions {
  readonly cib?: string;
}

/** `paceline import corosync FILE`: nodes, links and quorum, and with a CIB the resources. */
export async function importCorosyncCommand(
  context: CliContext,
  file: string,
  options: ImportCorosyncOptions,
): Promise<ExitCode> {
  const { cib, ...rest } = options;
  if (cib !== undefined) return await importBoth(context, cib, { ...rest, corosync: file });
  const cluster = readCorosync(file, context.err);
  const beside = cibBeside(file, cluster);
  if (beside?.isSame) {
    const notes = [`${beside.path} was read as well (to use another file: --cib FILE)`];
    return await importCibCommand(context, beside.path, { ...rest, corosync: file }, notes);
  }
  const given = givenAddresses(options.address ?? []);
  const { nodes, remarks } = nodesOf(cluster, given);
  if (nodes.length === 0) {
    const hint = "they are in the CIB: --cib cib.xml, or --address NODE=ADDRESS for each";
    throw new CliError("NOTHING_TO_IMPORT", `${file} does not list its nodes`, hint);
  }
  const { name, messaging, quorum, notes } = cluster;
  const plain = {
    cluster: options.cluster ?? name ?? "imported",
    nodes: Object.fromEntries(nodes.map((node) => [node.name, plainNode(node, given)])),
    ...(Object.keys(messaging).length === 0 ? {} : { messaging }),
    ...(Object.keys(quorum).length === 0 ? {} : { quorum }),
    // Pacemaker's default is written out, because paceline's default depends on the nodes.
    properties: { "no-quorum-policy": "stop", ...cluster.properties },
  };
  const resources =
    beside === undefined
      ? "- the resources are in the CIB: add --cib cib.xml (cibadmin --query > cib.xml)"
      : `- ${beside.path} was not read: it belongs to a cluster with different nodes; --cib names the right one`;
  const lines = [...notes.map((note) => `- ${note}`), ...remarks, resources];
  const head = "Imported from corosync. Before use:";
  const text = writePlain(plain, [head, ...lines, "- check it: paceline config check"]);
  return writeChecked(context, text, options);
}

/** Takes the nodes from the nodelist, else from `--address`, else from the member addresses. */
function nodesOf(
  { nodes, members }: CorosyncCluster,
  given: ReadonlyMap<string, readonly string[]>,
): { readonly nodes: readonly CorosyncNode[]; readonly remarks: readonly string[] } {
  if (nodes.length > 0) return { nodes, remarks: [] };
  const votes = 1;
  if (given.size > 0) {
    const named = [...given].map(([name, addresses]) => ({ name, addresses, votes }));
    return { nodes: named, remarks: [] };
  }
  return {
    nodes: members.map(({ addresses }, at) => ({ name: `node${at + 1}`, addresses, votes })),
    remarks: members.map(({ addresses, line }, at) => {
      return `- line ${line}: node${at + 1} stands for the host with ${addresses[0]}: use its host name`;
    }),
  };
}

function plainNode(node: CorosyncNode, given: ReadonlyMap<string, readonly string[]>): unknown {
  const addresses = given.get(node.name) ?? node.addresses;
  const [only] = addresses;
  if (node.votes !== 1) return { addresses, votes: String(node.votes) };
  return addresses.length === 1 ? only : addresses;
}

/** Imports the file given by `--cib`, which may be XML or the output of crm or pcs. */
async function importBoth(
  context: CliContext,
  file: string,
  options: ImportOptions,
): Promise<ExitCode> {
  const kind = foreignFile(readForeignText(file, () => {}, CIB_MAX))?.importer;
  if (kind === "crm") return importCrmCommand(context, file, options);
  if (kind === "pcs") return importPcsCommand(context, file, options);
  return await importCibCommand(context, file, options);
}
