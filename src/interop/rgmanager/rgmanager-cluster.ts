import { attribute, descendants, type XmlElement } from "../../core/xml/xml-element.ts";
import { GRACE_PERIOD } from "../../model/definition/grace-period.ts";
import { isIp } from "../../model/network/ip-literal.ts";
import { element, type ForeignCib, valueSet } from "../cib/cib-builder.ts";
import type { CorosyncCluster, CorosyncNode } from "../corosync/corosync-conf.ts";
import { DEFINITIONS_MAX, limitCount, SERVICES_MAX } from "../import-refusal.ts";
import { addServices } from "./rgmanager-services.ts";
import { RgmanagerSource } from "./rgmanager-source.ts";

/** Converts the cluster.conf of cman and rgmanager (cluster.conf(5)). `root` is its parsed text. */
export function readRgmanager(
  text: string,
  root: XmlElement,
): ForeignCib & { readonly corosync: CorosyncCluster } {
  const all = [...descendants(root)];
  const services = all.filter(({ name }) => name === "service");
  limitCount(
    text,
    services.map(({ offset }) => offset),
    SERVICES_MAX,
    "services",
  );
  limitCount(
    text,
    all.map(({ offset }) => offset),
    DEFINITIONS_MAX,
    "elements",
  );
  const source = new RgmanagerSource(text);
  const listed = source.elements(root, "clusternodes", "clusternode");
  const nodes = listed.map((node): CorosyncNode => {
    const name = source.value(node, "name") ?? "";
    const id = source.value(node, "nodeid") ?? name;
    const votes = Number(source.value(node, "votes") ?? 1);
    return { name, id, votes, addresses: isIp(name) ? [name] : [] };
  });
  for (const rm of source.elements(root, "rm"))
    addServices(
      source,
      rm,
      nodes.map(({ name }) => name),
    );
  const devices = source.elements(root, "fencedevices").flatMap(({ children }) => children);
  for (const node of listed) addFencing(source, node, devices);
  const properties = valueSet("cluster_property_set", "cman", 0, [
    ["no-quorum-policy", "stop"],
    ["stonith-enabled", String(needsFencing(source, root))],
  ]);
  source.builder.add("crm_config", properties);
  source.builder.add(
    "nodes",
    ...nodes.map(({ id, name }, i) => element("node", listed[i]!.offset, { id, uname: name })),
  );
  const corosync = { ...membershipOf(source, root), nodes, members: [], notes: [] };
  source.reportRest(root);
  return { ...source.builder.build(), corosync };
}

function membershipOf(source: RgmanagerSource, root: XmlElement) {
  const setting = (section: string, name: string) =>
    source
      .elements(root, section)
      .map((each) => source.value(each, name))
      .at(-1);
  const isPair = setting("cman", "two_node") === "1";
  // two_node requires expected_votes="1".
  if (isPair) setting("cman", "expected_votes");
  const token = setting("totem", "token");
  return {
    name: source.value(root, "name") ?? "",
    messaging: setting("cman", "transport") === "udpu" ? { transport: "unicast" } : {},
    quorum: isPair ? { "two-node": "true" } : {},
    properties: token === undefined ? {} : { [GRACE_PERIOD]: `${token}ms` },
  };
}

/** Fencing stays enabled without a device if a second instance could corrupt shared storage. */
function needsFencing({ builder }: RgmanagerSource, root: XmlElement): boolean {
  if (builder.of("fencing-topology").length > 0) return true;
  const storage = [...descendants(root)].find(({ name }) => /^(fs|clusterfs|lvm)$/.test(name));
  builder.note(
    (storage ?? root).offset,
    storage === undefined
      ? "no node has a fence device, so fencing is disabled: the services of a lost node move without confirmation"
      : "shared storage needs fencing, but no node has a fence device: add one under fencing: devices:",
  );
  return storage !== undefined;
}

/** Each method becomes a level, and each use of a device becomes a device for that one node. */
function addFencing(source: RgmanagerSource, node: XmlElement, devices: readonly XmlElement[]) {
  const target = source.value(node, "name") ?? "";
  const unfencing = source
    .elements(node, "unfence", "device")
    .map((each) => source.values(each).get("name"));
  let index = 0;
  for (const method of source.elements(node, "fence", "method")) {
    source.value(method, "name");
    const uses = source.elements(method, "device").map((use) => {
      const device = devices.find((each) => attribute(each, "name") === attribute(use, "name"));
      const all = [...(device ? source.values(device) : []), ...source.values(use)];
      const { name = "", agent = "", option, action = option, ...params } = Object.fromEntries(all);
      return {
        name,
        type: agent.replace(/.*\//, ""),
        action: action?.toLowerCase(),
        params,
        offset: use.offset,
      };
    });
    // The other devices of the method would not be enough by themselves.
    const unusable = uses.find(({ type }) => !/^fence_(?!manual$|pcmk$)/.test(type));
    if (unusable !== undefined) {
      source.builder.lose(
        method.offset,
        `a fence method of ${target} is left out: ${unusable.name} has no agent that can fence`,
      );
      continue;
    }
    // A reboot switches all devices of a level off, and then on again.
    const switchesOn = uses.some(({ action }) => action === "on");
    const ids = uses
      .filter(({ action }) => action !== "on")
      .map(({ name, type, action, params, offset }) => {
        const id = source.newId(`${name}-${target}`);
        const values = {
          ...params,
          pcmk_host_list: target,
          ...(action && !switchesOn && { action }),
        };
        const meta = unfencing.includes(name) ? [["provides", "unfencing"] as const] : [];
        source.builder.add(
          "resources",
          element("primitive", offset, { id, class: "stonith", type }, [
            valueSet("instance_attributes", `${id}-params`, offset, Object.entries(values)),
            valueSet("meta_attributes", `${id}-meta`, offset, meta),
          ]),
        );
        return id;
      });
    if (ids.length === 0) continue;
    const level = { id: `${ids[0]}-level`, target, index: String(++index), devices: ids.join(",") };
    source.builder.add("fencing-topology", element("fencing-level", method.offset, level));
  }
}
