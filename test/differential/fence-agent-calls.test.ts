import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { importPcsCommand } from "../../src/cli/import/import-text.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { withAgentFacts } from "../../src/controller/settings/fencer-settings.ts";
import { SeededRandom } from "../../src/core/random.ts";
import type { FencerInput } from "../../src/fencing/fence-types.ts";
import { Fencer } from "../../src/fencing/fencer.ts";
import { FenceDeviceRunner } from "../../src/io/fencing/fence-device-runner.ts";
import { fenceLoopLimits } from "../../src/model/definition/fence-loop.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { run } from "../../src/tools/lab/lab-commands.ts";
import { imported } from "../interop/import-trial.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/* pacemaker-fenced and paceline fence node1 with the same devices, whose agent records its calls. */

const FENCED = "/usr/lib/pacemaker/pacemaker-fenced";

const PARAMETERS = {
  stock: '<parameter name="plug" obsoletes="port"/><parameter name="port" deprecated="1"/>',
  plug: '<parameter name="plug"/>',
  other: '<parameter name="nodename"/><parameter name="vm"/><parameter name="api-key"/>',
};

interface Trial {
  readonly parameters: keyof typeof PARAMETERS;
  /** Each device, as the words NAME=VALUE of a shell. */
  readonly devices: readonly string[];
  readonly timeoutSeconds: number;
}

/** `status` is not recorded, because only paceline verifies. The parameter `takes` makes an order slow. */
function agent(home: string, { parameters }: Trial): string {
  const actions = ["on", "off", "status", "list"].map((name) => `<action name="${name}"/>`);
  return `#!/bin/sh
input=$(sort | tr '\\n' '|')
case "$input" in
  *action=metadata*) echo '<resource-agent name="r"><parameters>${PARAMETERS[parameters]}</parameters><actions>${actions.join("")}</actions></resource-agent>'; exit;;
  *action=status*) exit $(grep -q finished ${home}/calls && echo 2);;
esac
printf '%s\\n' "$input $# $PCMK_service $SITE_SETTING" >> ${home}/calls
case "$input" in
  *action=list*) printf 'node1   0a1b2c3d-0000-4000-8000-000000000001 on\\nvm 7,\\nvm8,\\n'; exit;;
  *takes=*) seconds=\${input#*takes=}; sleep \${seconds%%|*};;
esac
echo finished >> ${home}/calls
`;
}

async function byPacemaker(home: string, { devices, timeoutSeconds }: Trial): Promise<void> {
  copyFileSync("/usr/sbin/stonith_admin", join(home, "stonith_admin"));
  const registrations = devices.map(
    (words, i) => `set --; for word in ${words}; do set -- "$@" -o "$word"; done
      stonith_admin -R d${i} -a fence_recorder "$@"`,
  );
  const script = `set -e
    for d in /run /dev/shm /var/log/pacemaker /var/lib/pacemaker; do mount -t tmpfs tmpfs $d; done
    mount --bind ${home} /usr/sbin
    ${FENCED} --stand-alone &
    until stonith_admin -L; do kill -0 $!; sleep 0.05; done
    ${registrations.join("\n")}
    stonith_admin -F node1 -t ${timeoutSeconds}`;
  const spaces = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
  await run("unshare", [...spaces, "sh", "-c", script]);
}

async function byPaceline(home: string, { devices, timeoutSeconds }: Trial): Promise<void> {
  const commands = [
    "pcs cluster setup c node1 addr=10.0.0.1 node2 addr=10.0.0.2",
    `pcs property set stonith-timeout=${timeoutSeconds}`,
    ...devices.map((words, i) => `pcs stonith create d${i} fence_recorder ${words}`),
  ];
  writeFileSync(join(home, "pcs"), commands.join("\n"));
  const definition = loadDefinition(await imported(importPcsCommand, join(home, "pcs")))
    .definition!;
  const runner = new FenceDeviceRunner({ path: `${home}:/usr/bin:/bin` });
  const agentFacts = await runner.facts(["fence_recorder"]);
  const fencer = new Fencer({ random: new SeededRandom(1) });
  const timeoutMs = timeoutSeconds * 1_000;
  const inputs: FencerInput[] = [
    {
      kind: "configure",
      settings: withAgentFacts({ definition }, { agentFacts }),
      loop: fenceLoopLimits([]),
    },
    { kind: "fence", key: "k", target: "node1", operation: "off", reason: "", timeoutMs },
  ];
  for (const input of inputs) {
    for (const output of fencer.step(performance.now(), input)) {
      if (output.kind !== "run-device") continue;
      const { command } = output;
      inputs.push({
        kind: "device-done",
        runId: command.runId,
        outcome: await runner.run(command),
      });
    }
  }
}

async function callsOf(fence: typeof byPaceline, trial: Trial): Promise<string> {
  const home = scratchDirectory("paceline-fenced");
  onTestFinished(() => home.remove());
  writeFileSync(join(home.path, "fence_recorder"), agent(home.path, trial), { mode: 0o755 });
  writeFileSync(join(home.path, "calls"), "");
  await fence(home.path, trial);
  return readFileSync(join(home.path, "calls"), "utf8");
}

async function compare(trial: Trial): Promise<string> {
  vi.stubEnv("SITE_SETTING", "inherited");
  onTestFinished(() => void vi.unstubAllEnvs());
  const [theirs, ours] = await Promise.all([
    callsOf(byPacemaker, trial),
    callsOf(byPaceline, trial),
  ]);
  expect(theirs).toContain("pacemaker-fenced inherited");
  expect(ours).toBe(theirs);
  return ours;
}

describe.skipIf(lacks(NAMESPACES, FENCED))("as under pacemaker-fenced", { timeout: 60_000 }, () => {
  test.each<[Trial["parameters"], string]>([
    ["stock", "pcmk_host_list=node1,node2 ip=pdu password='a b#c' login_timeout=007"],
    ["stock", "pcmk_host_list=node1 port=prod-1"],
    ["stock", "pcmk_host_list=NODE1 nodename=hypervisor"],
    ["stock", "pcmk_host_map='node1:db\\ 1;node2:db\\ 2'"],
    ["stock", "pcmk_host_map='node2:3 NODE1:01,02'"],
    ["stock", "pcmk_host_map='node1:a\\:b\\;c\\\\d\\e'"],
    ["stock", "pcmk_host_map=node2:2 pcmk_host_list=node1"],
    ["stock", "pcmk_host_map=node1:1 pcmk_host_argument=plug pcmk_off_action=diag"],
    ["stock", "pcmk_host_map=node1:1 pcmk_host_argument=none"],
    ["stock", "pcmk_host_map=node1:vm8 pcmk_host_check=dynamic-list"],
    ["stock", "ip=pdu"],
    ["plug", "pcmk_host_map=node1:1"],
    ["plug", "pcmk_host_list=node1 plug=7"],
    ["other", "pcmk_host_list=node1 api-key=k"],
    ["other", "pcmk_host_map=node1:a pcmk_host_argument=vm"],
    ["other", "pcmk_host_map=node1:a pcmk_host_argument=nodename"],
  ])(
    "an agent with %s parameters and %s gets its input and environment",
    async (parameters, device) => {
      expect(await compare({ parameters, devices: [device], timeoutSeconds: 30 })).toContain(
        "finished",
      );
    },
  );

  test("one of many devices has the whole timeout", async () => {
    const devices = Array<string>(8).fill("pcmk_host_list=node1 takes=2");
    expect(await compare({ parameters: "stock", devices, timeoutSeconds: 12 })).toContain(
      "finished",
    );
  });

  test("an agent is killed at the timeout, and not run again", async () => {
    const devices = ["pcmk_host_list=node1 takes=20"];
    expect(await compare({ parameters: "stock", devices, timeoutSeconds: 2 })).not.toContain(
      "finished",
    );
  });
});
