import { beforeEach, describe, expect, test } from "vitest";
import { lacks } from "../support/prerequisites.ts";
import { HelperLab, WAYS } from "./helper-lab.ts";

const SHELL_LIBRARY = "/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs";
const lab = new HelperLab();

describe.each(WAYS)("helper commands for attributes, %s", (_, isPiped) => {
  beforeEach(() => {
    if (isPiped) lab.openPipe();
  });

  test("a promotion score is set, read and deleted under the name that the policy reads", async () => {
    expect(
      await lab.lines(
        "crm_master -l reboot -v 100",
        "crm_master -l reboot -G -q",
        'crm_attribute -p -N node2 -v "-INFINITY"',
        "crm_attribute --promotion --query --node=node2 --quiet",
        "crm_master -Q -l reboot -D",
        "crm_master -l reboot -G --quiet",
      ),
    ).toEqual(["0 ", "0 100", "0 ", "0 -INFINITY", "0 ", "105 "]);
    expect(lab.asked[0]).toEqual({
      method: "attribute",
      action: "set",
      name: "master-db",
      value: "100",
      scope: "transient",
    });
  });

  test("the lifetime, the type and the node say where an attribute is kept", async () => {
    await lab.lines(
      "crm_attribute -N node1 -l reboot --name a -v 1",
      "crm_attribute -l forever -n a -v 2",
      "crm_attribute --type crm_config --name a -s redis_replication -v 3 -q",
      "crm_attribute -n a -v 4 --node=node2",
      'crm_attribute --lifetime=reboot --name=a --node=node2 --update=""',
      "crm_attribute --name a --update 5",
    );
    expect(
      lab.asked.map((each) => ("scope" in each ? [each.scope, each.node, each.value] : [])),
    ).toEqual([
      ["transient", "node1", "1"],
      ["permanent", undefined, "2"],
      ["cluster", undefined, "3"],
      ["permanent", "node2", "4"],
      ["transient", "node2", ""],
      ["cluster", undefined, "5"],
    ]);
  });

  test("a query prints what agents cut in pieces, and 105 where there is nothing", async () => {
    lab.attributes.set("node2/transient/lag", "7");
    expect(
      await lab.lines(
        "crm_attribute -N node2 -l reboot --name lag --query | awk '{print $3}'",
        "crm_attribute -N node2 -l reboot --name lag --quiet",
        "crm_attribute -N node2 -l reboot --name none --query",
        'crm_attribute --name none --query --quiet --default ""',
        "attrd_updater -p -N node2 -n lag -Q",
        "attrd_updater -Q -A -n lag",
        "attrd_updater -p -n lag -Q",
        'eval "$(attrd_updater --query --name lag --node node2)"; echo "$value of $host"',
      ),
    ).toEqual([
      "0 value=7",
      "0 7",
      "105 ",
      "0 ",
      '0 name="lag" host="node2" value="7"',
      '0 name="lag" host="node2" value="7"',
      "105 ",
      "0 7 of node2",
    ]);
  });

  test("attrd_updater takes every spelling of a change that agents use", async () => {
    expect(
      await lab.lines(
        "attrd_updater 0 -S status -n load -v 3",
        'attrd_updater -n "#health-x" -U green -d 5s',
        "attrd_updater -p --name t --node node2 --update 1",
        "attrd_updater -D -n load",
        "attrd_updater -n load",
      ),
    ).toEqual(["0 ", "0 ", "0 ", "0 ", "64 "]);
    expect([...lab.attributes]).toEqual([
      ["node1/transient/paceline-delay-#health-x", "5000"],
      ["node1/transient/#health-x", "green"],
      ["node2/transient/paceline-private-t", "true"],
      ["node2/transient/t", "1"],
      ["node1/transient/paceline-delete-load", "true"],
    ]);
  });

  test.skipIf(lacks(SHELL_LIBRARY))("the agents' own shell library gets along", async () => {
    const library = `OCF_ROOT=/usr/lib/ocf OCF_RESKEY_crm_feature_set=3.19.0; . ${SHELL_LIBRARY}`;
    expect(
      await lab.lines(
        `${library}; ocf_local_nodename`,
        `${library}; ocf_promotion_score -v 5`,
        `${library}; ocf_promotion_score -N node2 -v 100`,
        `${library}; ocf_promotion_score -G -N node2 -q`,
        `${library}; ocf_promotion_score -D`,
      ),
    ).toEqual(["0 node1", "0 ", "0 ", "0 100", "0 "]);
    expect([...lab.attributes]).toEqual([["node2/transient/master-db", "100"]]);
  });

  test("crm_attribute knows the options of the cluster that agents ask for", async () => {
    const ask = "crm_attribute --type=crm_config --query --quiet --default=true --name";
    const asked = ["stonith-enabled", "cluster-name", "no-quorum-policy", "other"];
    expect(await lab.lines(...asked.map((name) => `${ask}=${name}`))).toEqual([
      ...["0 false", "0 edge", "0 stop", "0 true"],
    ]);
  });
});
