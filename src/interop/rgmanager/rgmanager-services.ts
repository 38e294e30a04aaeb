import { attribute, descendants, type XmlElement } from "../../core/xml/xml-element.ts";
import { element, type Fields, givenValues } from "../cib/cib-builder.ts";
import type { RgmanagerSource } from "./rgmanager-source.ts";

/** The start order of a service's children; other types follow (service.sh of rgmanager). */
const START_ORDER = "lvm fs clusterfs netfs nfsexport nfsclient ip smb script".split(" ");

/** The score of one rank in a failover domain. It exceeds the stickiness of any service. */
const RANK = 1000;

/** Converts each service to a group, and its failover domain to location constraints. */
export function addServices(
  source: RgmanagerSource,
  rm: XmlElement,
  nodes: readonly string[],
): void {
  const { builder } = source;
  const shared = source.elements(rm, "resources").flatMap(({ children }) => children);
  const domains = source.elements(rm, "failoverdomains").flatMap(({ children }) => children);
  const services = source.elements(rm, "service");
  for (const service of services) {
    const { offset } = service;
    const id = source.newId(source.value(service, "name") ?? "service");
    const recovery = source.value(service, "recovery") ?? "restart";
    const parts = inStartOrder(service).map((each) =>
      primitiveOf(source, resolved(source, each, shared), recovery),
    );
    const members = parts.filter((each) => each !== undefined);
    if (members.length === 0) {
      builder.lose(offset, `service ${id} is left out: it has no ip, fs, netfs or script`);
      continue;
    }
    const isComplete = members.length === parts.length;
    if (!isComplete) {
      builder.lose(
        offset,
        `service ${id} is stopped, because some of its resources are left out: add them, then remove target-role`,
      );
    }
    const name = source.value(service, "domain");
    const domain = domains.find((each) => attribute(each, "name") === name);
    const script = scriptsOf(service, shared).find((file) =>
      services.some((other) => other !== service && scriptsOf(other, shared).includes(file)),
    );
    if (script !== undefined) {
      builder.note(
        offset,
        `service ${id} shares ${script} with another service: they stop each other unless they are restricted to different nodes; consider a clone`,
      );
    }
    // A probe outside the domain would find the other service's instance, and stop it.
    const ban = { score: "-INFINITY", "resource-discovery": script && "never" };
    if (domain !== undefined) addDomain(source, domain, id, nodes, ban);
    else if (name !== undefined) builder.lose(offset, `the failover domain ${name} does not exist`);
    const meta = givenValues("meta_attributes", `${id}-meta`, offset, {
      "target-role":
        source.flag(service, "autostart") !== false && isComplete ? undefined : "Stopped",
      "resource-stickiness": domain && source.flag(domain, "nofailback") ? "INFINITY" : "1",
      ...recoveryOf(source, service, recovery),
    });
    builder.add("resources", element("group", offset, { id }, [...meta, ...members]));
  }
}

function scriptsOf(service: XmlElement, shared: readonly XmlElement[]): string[] {
  return [...descendants(service)]
    .filter(({ name }) => name === "script")
    .flatMap((use) => attribute(referredTo(use, shared) ?? use, "file") ?? []);
}

function referredTo(use: XmlElement, shared: readonly XmlElement[]): XmlElement | undefined {
  const key = use.name === "ip" ? "address" : "name";
  return shared.find(
    (each) => each.name === use.name && attribute(each, key) === attribute(use, "ref"),
  );
}

function recoveryOf(source: RgmanagerSource, service: XmlElement, recovery: string): Fields {
  const restarts = Number(source.value(service, "max_restarts") ?? 0);
  const expiry = source.value(service, "restart_expire_time");
  if (!/^(restart|relocate|disable)$/.test(recovery)) {
    source.builder.note(service.offset, `recovery="${recovery}" is treated as restart`);
  }
  if (recovery !== "relocate" && !(restarts > 0)) return {};
  source.builder.note(
    service.offset,
    "a service that moved after failures avoids that node until its failure-timeout, or paceline resource cleanup",
  );
  return {
    "migration-threshold": recovery === "relocate" ? "1" : String(restarts + 1),
    "failure-timeout": expiry === "0" ? undefined : expiry,
  };
}

/** Flattens a tree of resources. A parent starts before its children. */
function inStartOrder(parent: XmlElement): XmlElement[] {
  const order = parent.name === "service" ? START_ORDER : parent.name === "fs" ? ["fs"] : [];
  const rank = ({ name }: XmlElement) =>
    order.includes(name) ? order.indexOf(name) : order.length;
  return parent.children
    .filter(({ name }) => name !== "action")
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap((each) => [each, ...inStartOrder(each)]);
}

/** Follows `ref` into the section `resources`. */
function resolved(source: RgmanagerSource, use: XmlElement, shared: readonly XmlElement[]) {
  if (attribute(use, "ref") === undefined) return use;
  const ref = source.value(use, "ref");
  const found = referredTo(use, shared);
  if (found === undefined) source.builder.note(use.offset, `<${use.name}> ${ref} is not defined`);
  return found;
}

function primitiveOf(source: RgmanagerSource, resource: XmlElement | undefined, recovery: string) {
  const found = resource && agentOf(source, resource);
  if (resource === undefined || found === undefined) return undefined;
  const { offset } = resource;
  const id = source.newId(
    source.value(resource, "name") ?? `${resource.name}-${found.params["ip"] ?? 1}`,
  );
  const monitor = element("op", offset, {
    id: `${id}-monitor`,
    name: "monitor",
    interval: resource.name === "ip" ? "20s" : "30s",
    "on-fail": recovery === "disable" ? "stop" : undefined,
  });
  // A start may include a file system check, for which rgmanager's fs.sh declares 900s.
  const start = element("op", offset, {
    id: `${id}-start`,
    name: "start",
    interval: "0s",
    timeout: "900s",
  });
  if (resource.name === "script") {
    source.builder.note(
      offset,
      `${id} has 20s to start or stop, and its status must exit with 3 when it is stopped; rgmanager required neither`,
    );
  }
  return element("primitive", offset, { id, ...found.agent }, [
    ...givenValues("instance_attributes", `${id}-params`, offset, found.params),
    element("operations", offset, {}, resource.name === "fs" ? [monitor, start] : [monitor]),
  ]);
}

function agentOf(
  source: RgmanagerSource,
  resource: XmlElement,
): { agent: Fields; params: Fields } | undefined {
  const value = (name: string) => source.value(resource, name);
  switch (resource.name) {
    case "ip": {
      const [ip, length] = value("address")?.split("/") ?? [];
      const linkCheck = source.flag(resource, "monitor_link") === false ? "false" : undefined;
      return {
        agent: { class: "ocf", provider: "paceline", type: "vip" },
        params: { ip, cidr_netmask: length, nic: value("prefer_interface"), link_check: linkCheck },
      };
    }
    case "fs":
    case "netfs": {
      const isLocal = resource.name === "fs";
      const fstype = value("fstype") ?? (isLocal ? undefined : "nfs");
      if (fstype === undefined) source.builder.note(resource.offset, "add the parameter fstype");
      const share = () =>
        fstype === "cifs"
          ? `//${value("host")}/${value("export")}`
          : `${value("host")}:${value("export")}`;
      const params = {
        device: isLocal ? value("device")?.replace(/^(L)ABEL=|^(U)UID=/, "-$1$2 ") : share(),
        directory: value("mountpoint"),
        fstype,
        options: value("options"),
        force_unmount: String(source.flag(resource, "force_unmount") ?? false),
        run_fsck: source.flag(resource, "force_fsck") ? "force" : undefined,
      };
      return { agent: { class: "ocf", provider: "heartbeat", type: "Filesystem" }, params };
    }
    case "script": {
      const file = value("file") ?? "";
      const installed = /^\/etc\/(?:rc\.d\/)?init\.d\/([^/]+)$/.exec(file)?.[1];
      // Scripts in different directories often have the same name.
      const type = installed ?? file.replace(/^\/+/, "").replace(/[^\w.-]+/g, "-");
      if (installed === undefined) {
        source.builder.note(
          resource.offset,
          `on every node, create /etc/init.d/${type} as a link to ${file}`,
        );
      }
      return { agent: { class: "lsb", type }, params: {} };
    }
    default:
      return undefined;
  }
}

/** In an ordered domain the lowest priority is the best. */
function addDomain(
  source: RgmanagerSource,
  domain: XmlElement,
  rsc: string,
  nodes: readonly string[],
  ban: Fields,
): void {
  const name = source.value(domain, "name");
  const isOrdered = source.flag(domain, "ordered");
  const isRestricted = source.flag(domain, "restricted");
  const priorities = new Map<string, number>();
  for (const member of source.elements(domain, "failoverdomainnode")) {
    const node = source.value(member, "name") ?? "";
    const priority = Number(source.value(member, "priority")) || 0;
    if (nodes.includes(node)) priorities.set(node, isOrdered ? priority : 0);
    else source.builder.note(member.offset, `${node} of the domain ${name} is not a clusternode`);
  }
  const ranks = [...new Set(priorities.values())].sort((a, b) => b - a);
  for (const node of nodes) {
    const priority = priorities.get(node);
    if (priority === undefined && !isRestricted) continue;
    const effect =
      priority === undefined ? ban : { score: String(RANK * (ranks.indexOf(priority) + 1)) };
    const fields = { id: `${rsc}-on-${node}`, rsc, node, ...effect };
    source.builder.add("constraints", element("rsc_location", domain.offset, fields));
  }
}
