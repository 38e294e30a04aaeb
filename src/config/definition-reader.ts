import type { Definition } from "../model/definition/definition.ts";
import { sitesOf } from "../model/definition/node-sites.ts";
import type {
  PolicyDefinition,
  PrimitiveDefinition,
} from "../model/definition/policy-definition.ts";
import type { ResourceSections } from "../model/definition/resolved-resources.ts";
import { serviceAttribute } from "../model/definition/service-definition.ts";
import { unsupportedParts } from "../model/definition/unsupported.ts";
import { checkAddressCount } from "./checks/address-count-checks.ts";
import { checkAttributes, checkUnusedChecks } from "./checks/attribute-checks.ts";
import { checkElasticAddresses } from "./checks/elastic-address-checks.ts";
import { checkInheritedAddresses } from "./checks/inherited-addresses.ts";
import { findRestartingClones } from "./checks/interleave-checks.ts";
import { checkNodes, checkTransport } from "./checks/node-checks.ts";
import { findOrderLoops } from "./checks/order-loops.ts";
import { checkPoolGates } from "./checks/pool-gate-checks.ts";
import { checkProbePorts } from "./checks/probe-port-checks.ts";
import { checkProviderAddresses } from "./checks/provider-checks.ts";
import { checkReferences } from "./checks/reference-checks.ts";
import { checkResources, promotableIds } from "./checks/resource-checks.ts";
import { decideSafety, type SafetyDecision } from "./checks/safety-choices.ts";
import { checkVirtualMacs } from "./checks/virtual-mac-checks.ts";
import { watchdogWaitIn } from "./checks/watchdog-checks.ts";
import { expandDatabases, shortFormsIn } from "./resources/database-form.ts";
import { notifySettings } from "./resources/notify-setting.ts";
import { checkPreferences, preferenceConstraints } from "./resources/preferred-nodes.ts";
import { checkRequirements, requirementConstraints } from "./resources/required-checks.ts";
import { readResource } from "./resources/resource-entry.ts";
import type { ResourceSource } from "./resources/resource-source.ts";
import { buildResourceTree } from "./resources/resource-tree.ts";
import { readAccess } from "./sections/access-section.ts";
import { readAlerts } from "./sections/alerts-section.ts";
import { passedChecks, readChecks } from "./sections/checks-section.ts";
import { readConstraints } from "./sections/constraints-section.ts";
import { readDefaults, readProperties, resolveProperties } from "./sections/defaults-section.ts";
import { isNewerFormat } from "./sections/definition-format.ts";
import { readDrills } from "./sections/drills-section.ts";
import { readFencing } from "./sections/fencing-section.ts";
import { readMessaging } from "./sections/messaging-section.ts";
import { readMonitoring } from "./sections/monitoring-section.ts";
import { type NodeSource, readNodes } from "./sections/nodes-section.ts";
import { readQuorum } from "./sections/quorum-section.ts";
import { readTags } from "./sections/tags-section.ts";
import { withDefaultStickiness } from "./services/service-addresses.ts";
import { readServices } from "./services/services-section.ts";
import type { LoadContext } from "./values/load-context.ts";
import { MapFields } from "./values/map-fields.ts";
import { quote, readMap } from "./values/value-readers.ts";
import type { Span } from "./yaml/source-text.ts";
import type { YamlEntry, YamlValue } from "./yaml/yaml-tree.ts";

export const FIRST_LINES = "it begins like this: cluster: NAME, nodes: { node1: 10.0.0.1, … }";
const NODES_EXAMPLE = "nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }";
const CLUSTER_NAME = /^[A-Za-z0-9]([A-Za-z0-9._-]{0,62}[A-Za-z0-9])?$/;

/** All sections as read, before they are checked against one another. */
type Sections = ReturnType<typeof readSections>;

/** Reads all sections, then checks them against one another. Diagnostics go to `context.report`. */
export function readDefinition(
  context: LoadContext,
  root: YamlValue,
): Omit<Definition, "advice"> | undefined {
  const map = readMap(context, root, "the definition", FIRST_LINES);
  if (map === undefined || isNewerFormat(context, map)) return undefined;
  const start: Span = { start: map.span.start, end: map.span.start + 1 };
  const expanded = expandDatabases(context, map);
  const read = readSections(context, new MapFields(context, expanded, "the definition", start));
  const preferences = preferenceConstraints(context, read.resources, read.nodes);
  const requirements = requirementConstraints(context, read.resources, read.checks);
  const implied = [...preferences, ...requirements, ...read.services.constraints];
  const sections = {
    ...read,
    constraints: [...read.constraints, ...implied],
  };
  const templates = sections.templates.flatMap(primitiveOf);
  const resources = buildResourceTree(
    context,
    sections.resources,
    new Map(sections.templates.map((each) => [each.id, each])),
    declaredResources(sections),
    sections.defaults.resourceDefaults,
  );
  checkSections(context, sections, { resources, templates, ...sections.defaults });
  const safety = decideSafety({
    ...sections,
    fencing: sections.fencing.settings,
    advertIntervalMs: sections.messaging.settings.advertIntervalMs,
    properties: sections.properties.sets,
    propertySpans: sections.properties.spans,
    ...sections.defaults,
    spanOf: (id) => context.ids.get(id),
    resources,
    templates,
    simulation: context.simulation,
  });
  if (sections.safetyReadable) reportSafety(context, safety);
  const hasUnfencing = sections.fencing.settings.devices.some(
    ({ options }) => options.get("provides") === "unfencing",
  );
  const hasFencing =
    sections.fencing.settings.devices.length > 0 ||
    (!context.simulation && watchdogWaitIn(sections.properties.sets) > 0);
  const policy: PolicyDefinition = {
    properties: resolveProperties(sections.properties.sets, safety.choices),
    ...sections.defaults,
    nodes: sections.nodes.map((node) => node.policy),
    resources,
    templates,
    tags: sections.tags,
    constraints: sections.constraints,
    fencingTopology: sections.fencing.levels,
    ...(hasFencing ? { hasFencingDevices: true } : {}),
    ...(hasUnfencing ? { providesUnfencing: true } : {}),
    ...(sections.checks.length > 0 ? { passedChecks: passedChecks(sections.checks) } : {}),
  };
  checkSupport(context, sections, policy);
  const notify = notifySettings(context, sections.resources, sections.constraints);
  const shortForms = shortFormsIn(map);
  return {
    text: context.text,
    ...(shortForms.length === 0 ? {} : { shortForms }),
    cluster: sections.cluster,
    nodes: sections.nodes.flatMap((node) => node.settings ?? []),
    messaging: sections.messaging.settings,
    quorum: safety.quorum,
    policy,
    checks: sections.checks,
    ...(sections.services.services.length === 0 ? {} : { services: sections.services.services }),
    fencing: sections.fencing.settings,
    alerts: sections.alerts,
    ...(notify.length === 0 ? {} : { notify }),
    ...(sections.drills.length === 0 ? {} : { drills: sections.drills }),
    ...(sections.access === undefined ? {} : { access: sections.access }),
    ...(sections.monitoring === undefined ? {} : { monitoring: sections.monitoring }),
    choices: safety.choices,
  };
}

function readSections(context: LoadContext, fields: MapFields) {
  fields.entry("format");
  const cluster = readClusterName(context, fields);
  const nodesEntry = fields.entry("nodes");
  const nodes = nodesEntry === undefined ? missingNodes(fields) : nodesOf(context, nodesEntry);
  const quorum = readQuorum(context, fields.entry("quorum"), nodes);
  const properties = readProperties(context, fields.entry("properties"));
  const fencing = readFencing(context, fields.entry("fencing"), nodes);
  // The safety checks would mislead if any of the sections above has an error.
  const safetyReadable = !context.report.hasErrors;
  const templates = readEntries(context, fields.entry("templates"), "template");
  const resources = readEntries(context, fields.entry("resources"), "resource");
  const addresses = nodes.flatMap((node) => node.settings?.addresses ?? []);
  const services = readServices(context, fields.entry("services"), resources, templates, addresses);
  const defaults = readDefaults(context, fields.entry("defaults"));
  const sections = {
    fields,
    cluster,
    nodes,
    nodesSpan: nodesEntry?.keySpan ?? fields.span,
    quorum,
    properties,
    fencing,
    safetyReadable,
    messaging: readMessaging(
      context,
      fields.entry("messaging"),
      nodes,
      watchdogWaitIn(properties.sets) > 0,
    ),
    defaults,
    templates,
    resources: [
      ...resources,
      ...services.resources.map((each) => withDefaultStickiness(each, defaults.resourceDefaults)),
    ],
    services,
    tags: readTags(context, fields.entry("tags")),
    constraints: readConstraints(context, fields.entry("constraints")),
    checks: readChecks(context, fields.entry("checks")),
    alerts: readAlerts(context, fields.entry("alerts")),
    drills: readDrills(context, fields.entry("drills"), [
      ...keysOf(fields.value("resources")),
      ...keysOf(fields.value("nodes")),
      ...sitesOf(nodes.map(({ policy }) => policy)),
    ]),
    access: readAccess(context, fields.entry("access")),
    monitoring: readMonitoring(context, fields.entry("monitoring")),
  };
  fields.finish();
  return sections;
}

function checkSections(context: LoadContext, sections: Sections, tree: ResourceSections): void {
  const { fields, nodes, messaging } = sections;
  checkNodes(context, nodes, sections.nodesSpan);
  checkTransport(context, nodes, messaging.settings, messaging.groupFamily);
  checkResources(context, sections.resources, nodes);
  checkInheritedAddresses(context, sections);
  checkVirtualMacs(context, sections);
  checkProbePorts(context, sections);
  checkPoolGates(context, sections, tree);
  checkProviderAddresses(context, sections, nodes);
  checkElasticAddresses(context, sections);
  checkAddressCount(context, sections.resources);
  checkNames(context, sections.resources, sections.templates, sections.tags);
  // Use the keys as written, so that an unreadable entry is not also reported as undeclared.
  checkReferences(context, {
    nodes: keysOf(fields.value("nodes")),
    sites: sitesOf(nodes.map(({ policy }) => policy)),
    resources: declaredResources(sections),
    templates: keysOf(fields.value("templates")),
    tags: [...sections.tags.keys()],
    devices: [...keysOf(sections.fencing.devices), ...stonithIds(sections.resources)],
    promotable: promotableIds(tree),
    checks: keysOf(fields.value("checks")),
  });
  if (context.report.hasErrors) return;
  checkPreferences(context, sections, tree);
  checkRequirements(context, sections.resources, sections.checks);
  const attributes = sections.services.services.map(({ name }) => serviceAttribute(name));
  checkAttributes(context, nodes, [
    ...sections.checks,
    ...attributes.map((attribute) => ({ attribute })),
  ]);
  checkUnusedChecks(context, fields.entry("checks"), sections.checks, sections.constraints);
  for (const { first, then } of findRestartingClones(tree, sections.constraints)) {
    const span = sections.resources.find(({ id }) => id === then)?.span;
    const message = `${then} restarts on every node whenever ${first} starts on another node`;
    context.report.warning("CLONE_RESTARTS", span, message, `${then}: meta: { interleave: true }`);
  }
  for (const loop of findOrderLoops(tree.resources, sections.constraints)) {
    const message = `a loop in the order: ${loop.join(" before ")}`;
    const hint =
      "remove one of these orders: otherwise one is ignored, and the resources may restart each other";
    context.report.warning("ORDER_LOOP", fields.entry("constraints")?.keySpan, message, hint);
  }
}

function checkSupport(context: LoadContext, sections: Sections, policy: PolicyDefinition): void {
  if (context.simulation) return;
  for (const { id, owner, kind, reason, hint } of unsupportedParts(policy)) {
    const source =
      kind === "node"
        ? sections.nodes.find(({ name }) => name === owner)
        : sections.resources.find((each) => each.id === owner);
    context.report.mistake("UNSUPPORTED", source?.span, `${id} cannot run: ${reason}`, hint);
  }
}

/** Fence devices of a Pacemaker CIB are resources. */
function stonithIds(sources: readonly ResourceSource[]): string[] {
  return sources.flatMap(primitiveOf).flatMap(({ id, agent }) => {
    return agent?.class === "stonith" ? [id] : [];
  });
}

/** Returns all resource names, including those generated for services. */
function declaredResources({ fields, services }: Sections): string[] {
  return [...keysOf(fields.value("resources")), ...services.resources.map(({ id }) => id)];
}

function keysOf(value: YamlValue | undefined): string[] {
  return value?.kind === "map" ? value.entries.map((entry) => entry.key) : [];
}

function readClusterName(context: LoadContext, fields: MapFields): string {
  const example = "cluster: NAME";
  const name = fields.text("cluster", example);
  if (name === undefined) {
    if (!fields.has("cluster")) fields.missing("cluster", example);
    return "";
  }
  if (!CLUSTER_NAME.test(name)) {
    const hint = "letters, digits, hyphens, underscores and dots, at most 64";
    const span = fields.value("cluster")?.span;
    context.report.error("BAD_ID", span, `${quote(name)} is not a valid name for a cluster`, hint);
  }
  return name;
}

function missingNodes(fields: MapFields): NodeSource[] {
  fields.missing("nodes", NODES_EXAMPLE);
  return [];
}

function nodesOf(context: LoadContext, entry: YamlEntry): NodeSource[] {
  const map = readMap(context, entry.value, "nodes", NODES_EXAMPLE);
  return map === undefined ? [] : readNodes(context, map, entry.keySpan);
}

function readEntries(
  context: LoadContext,
  entry: YamlEntry | undefined,
  place: "resource" | "template",
): ResourceSource[] {
  const example = `${place}s: { web: { agent: systemd:nginx } }`;
  const map = entry && readMap(context, entry.value, `${place}s`, example);
  return map?.entries.flatMap((each) => readResource(context, each, place) ?? []) ?? [];
}

function primitiveOf(source: ResourceSource): PrimitiveDefinition[] {
  return source.kind === "primitive" ? [source.primitive] : [];
}

/** Resources, templates and tags share one namespace, because constraints can name any of them. */
function checkNames(
  context: LoadContext,
  sources: readonly ResourceSource[],
  templates: readonly ResourceSource[],
  tags: ReadonlyMap<string, unknown>,
): void {
  const ids = new Set(sources.map((source) => source.id));
  for (const { id, span } of templates) {
    if (ids.has(id)) {
      const message = `there is a resource ${quote(id)} and a template of the same name`;
      context.report.error("DUPLICATE_ID", span, message, "give one of them another name");
    }
    ids.add(id);
  }
  for (const tag of tags.keys()) {
    if (!ids.has(tag)) continue;
    const message = `the tag ${quote(tag)} has the name of a resource or template`;
    context.report.error(
      "DUPLICATE_ID",
      context.ids.get(tag),
      message,
      "give the tag another name",
    );
  }
}

function reportSafety(context: LoadContext, safety: SafetyDecision): void {
  for (const { severity, code, span, message, hint } of safety.findings) {
    context.report[context.simulation ? "warning" : severity](code, span, message, hint);
  }
}
