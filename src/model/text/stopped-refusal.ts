import { readableShellWord } from "../../core/shell-word.ts";
import type { Definition } from "../definition/definition.ts";
import { type StoppedPath, stoppedValue } from "../definition/stopped-settings.ts";
import type { ControlFailure } from "../reports/control.ts";

const PREPARATIONS: Readonly<Record<StoppedPath, (next: Definition) => string>> = {
  "messaging.port": ({ messaging: { port }, nodes }) => {
    const last = port + Math.max(...nodes.map(({ addresses }) => addresses.length)) - 1;
    return `open UDP ${last > port ? `ports ${port}-${last}` : `port ${port}`} in the firewall`;
  },
  "messaging.key-file": ({ messaging }) =>
    `copy the key file to ${messaging.keyFile}, with mode 0600`,
};

/** Refuses to change these settings in a running cluster, and lists the steps. */
export function stoppedRefusal(paths: readonly StoppedPath[], next: Definition): ControlFailure {
  const pairs = paths.map((path) => readableShellWord(`${path}=${stoppedValue(next, path)}`));
  const steps = [
    ...paths.map((path) => `on every node: ${PREPARATIONS[path](next)}`),
    "on one node: paceline cluster stop --all",
    "on every node, one after another: systemctl stop paceline",
    `on every node, including any that was down: paceline config set-offline ${pairs.join(" ")}`,
    "on every node, in the reverse order: systemctl start paceline",
    "on one node: paceline cluster start --all",
  ];
  return {
    ok: false,
    code: "NEEDS_STOPPED_DAEMONS",
    message: `${paths.join(" and ")} can change only while all daemons are stopped, because the nodes could lose contact: nothing was changed`,
    hint: [
      "apply any other changes separately. These steps interrupt all services, and keep the stored state:",
      ...steps.map((step, i) => `  ${i + 1}. ${step}`),
    ].join("\n"),
  };
}
