import { block, cibText } from "./cib-parts.ts";

/** One cluster in every form in which Pacemaker's tools print it. */

export const COROSYNC = `totem {
    version: 2
    cluster_name: shop
    transport: knet
}
nodelist {
    node {
        ring0_addr: 10.0.0.1
        name: node1
        nodeid: 1
    }
    node {
        ring0_addr: 10.0.0.2
        name: node2
        nodeid: 2
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
`;

const DRBD = `<clone id="disk"><meta_attributes id="m"><nvpair id="m1" name="notify" value="true"/>
  <nvpair id="m2" name="promotable" value="true"/></meta_attributes>
  <primitive id="drbd" class="ocf" provider="linbit" type="drbd">
  ${block("instance_attributes", "d", { drbd_resource: "r0" })}<operations>
  <op id="o1" name="monitor" interval="29s" role="Promoted"/>
  <op id="o2" name="monitor" interval="31s" role="Unpromoted"/></operations></primitive></clone>`;

export const CIB = cibText({
  options: block("cluster_property_set", "o", {
    "no-quorum-policy": "ignore",
    "stonith-enabled": "false",
  }),
  resources: `<group id="web">
    <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
    ${block("instance_attributes", "v", { cidr_netmask: "24", ip: "10.0.0.100" })}
    <operations><op id="o3" name="monitor" interval="10s" timeout="20s"/></operations></primitive>
    <primitive id="nginx" class="systemd" type="nginx">
    <operations><op id="o4" name="monitor" interval="10s"/></operations></primitive></group>${DRBD}`,
  constraints: `<rsc_location id="home" rsc="web" node="node1" score="50"/>
    <rsc_location id="net" rsc="web"><rule id="net-rule" score="-INFINITY" boolean-op="or">
    <expression id="e1" operation="not_defined" attribute="uplink"/>
    <expression id="e2" attribute="uplink" operation="lt" value="1"/></rule></rsc_location>
    <rsc_colocation id="with" rsc="web" with-rsc="disk" with-rsc-role="Promoted" score="INFINITY"/>
    <rsc_order id="after" first="disk" first-action="promote" then="web" then-action="start"
      kind="Mandatory"/>`,
  more: `<rsc_defaults>${block("meta_attributes", "r", { "resource-stickiness": "100" })}</rsc_defaults>`,
});

export const CRM = `node 1: node1
node 2: node2
primitive drbd ocf:linbit:drbd \\
	params drbd_resource=r0 \\
	op monitor interval=29s role=Master \\
	op monitor interval=31s role=Slave
primitive nginx systemd:nginx \\
	op monitor interval=10s
primitive vip IPaddr2 \\
	params cidr_netmask=24 ip="10.0.0.100" \\
	op monitor interval=10s timeout=20s
group web vip nginx
clone disk drbd \\
	meta notify=true promotable=true
location home web 50: node1
location net web \\
	rule -inf: not_defined uplink or uplink lt 1
colocation with inf: web disk:Master
order after Mandatory: disk:promote web:start
property cib-bootstrap-options: \\
	no-quorum-policy=ignore \\
	stonith-enabled=false
rsc_defaults rsc-options: \\
	resource-stickiness=100
`;

/** pcs 0.9 and 0.10 (RHEL 7 and 8). */
export const PCS_FORMER = `Cluster Name: shop
Corosync Nodes:
 node1 node2
Pacemaker Nodes:
 node1 node2

Resources:
 Group: web
  Resource: vip (class=ocf provider=heartbeat type=IPaddr2)
   Attributes: cidr_netmask=24 ip=10.0.0.100
   Operations: monitor interval=10s timeout=20s (vip-monitor-interval-10s)
  Resource: nginx (class=systemd type=nginx)
   Operations: monitor interval=10s (nginx-monitor-interval-10s)
 Clone: disk
  Meta Attrs: notify=true promotable=true
  Resource: drbd (class=ocf provider=linbit type=drbd)
   Attributes: drbd_resource=r0
   Operations: monitor interval=29s role=Master (drbd-monitor-interval-29s)
               monitor interval=31s role=Slave (drbd-monitor-interval-31s)

Stonith Devices:
Fencing Levels:

Location Constraints:
  Resource: web
    Enabled on:
      Node: node1 (score:50) (id:home)
    Constraint: net
      Rule: boolean-op=or score=-INFINITY (id:net-rule)
        Expression: not_defined uplink (id:net-rule-expr)
        Expression: uplink lt 1 (id:net-rule-expr-1)
Ordering Constraints:
  promote disk then start web (kind:Mandatory) (id:after)
Colocation Constraints:
  web with disk (score:INFINITY) (with-rsc-role:Master) (id:with)
Ticket Constraints:

Alerts:
 No alerts defined

Resources Defaults:
  Meta Attrs: rsc_defaults-meta_attributes
    resource-stickiness=100
Operations Defaults:
  No defaults set

Cluster Properties:
 cluster-infrastructure: corosync
 no-quorum-policy: ignore
 stonith-enabled: false

Tags:
 No tags defined

Quorum:
  Options:
`;

/** pcs 0.11 and 0.12 (RHEL 9 and 10), on a terminal of 80 columns. */
export const PCS = `Cluster Name: shop
Corosync Nodes:
 node1 node2
Pacemaker Nodes:
 node1 node2

Resources:
  Group: web
    Resource: vip (class=ocf provider=heartbeat type=IPaddr2)
      Attributes: vip-instance_attributes
        cidr_netmask=24
        ip=10.0.0.100
      Operations:
        monitor: vip-monitor-interval-10s
          interval=10s timeout=20s
    Resource: nginx (class=systemd type=nginx)
      Operations:
        monitor: nginx-monitor-interval-10s
          interval=10s
  Clone: disk
    Meta Attributes: disk-meta_attributes
      notify=true
      promotable=true
    Resource: drbd (class=ocf provider=linbit type=drbd)
      Attributes: drbd-instance_attributes
        drbd_resource=r0
      Operations:
        monitor: drbd-monitor-interval-29s
          interval=29s role=Promoted
        monitor: drbd-monitor-interval-31s
          interval=31s role=Unpromoted

Location Constraints:
  resource 'web' prefers node 'node1' with score 50 (id: home)
  resource 'web' (id: net)
    Rules:
      Rule: boolean-op=or score=-INFINITY (id: net-rule)
        Expression: not_defined uplink (id: net-rule-expr)
        Expression: uplink lt 1 (id: net-rule-expr-1)
Colocation Constraints:
  resource 'web' with Promoted resource 'disk' (id: with)
    score=INFINITY
Order Constraints:
  promote resource 'disk' then start resource 'web' (id: after)
    kind=Mandatory

Resources Defaults:
  Meta Attrs: build-resource-defaults
    resource-stickiness=100

Cluster Properties: cib-bootstrap-options
  cluster-infrastructure=corosync
  no-quorum-policy=ignore
  stonith-enabled=false
`;

function values(id: string, pairs: Readonly<Record<string, string>>) {
  const nvpairs = Object.entries(pairs).map(([name, value]) => ({
    id: `${id}-${name}`,
    name,
    value,
  }));
  return [{ id, options: {}, rule: null, nvpairs }];
}

function primitive(
  id: string,
  agent: string,
  params: Readonly<Record<string, string>>,
  ops: object[],
) {
  const parts = agent.split(":");
  const provider = parts.length === 3 ? parts[1] : null;
  return {
    id,
    agent_name: { standard: parts[0], provider, type: parts.at(-1) },
    description: null,
    operations: ops.map((op, index) => ({
      id: `${id}-${index}`,
      name: "monitor",
      role: null,
      ...op,
    })),
    meta_attributes: [],
    instance_attributes: Object.keys(params).length === 0 ? [] : values(`${id}-p`, params),
    utilization: [],
  };
}

const RESOURCES = {
  primitives: [
    primitive("vip", "ocf:heartbeat:IPaddr2", { cidr_netmask: "24", ip: "10.0.0.100" }, [
      { interval: "10s", timeout: "20s" },
    ]),
    primitive("nginx", "systemd:nginx", {}, [{ interval: "10s" }]),
    primitive("drbd", "ocf:linbit:drbd", { drbd_resource: "r0" }, [
      { interval: "29s", role: "Promoted" },
      { interval: "31s", role: "Unpromoted" },
    ]),
  ],
  clones: [
    {
      id: "disk",
      member_id: "drbd",
      meta_attributes: values("m", { notify: "true", promotable: "true" }),
    },
  ],
  groups: [{ id: "web", member_ids: ["vip", "nginx"], meta_attributes: [] }],
  bundles: [],
};

function expression(id: string, options: Readonly<Record<string, string>>) {
  return { id, type: "EXPRESSION", options, date_spec: null, duration: null, expressions: [] };
}

const RULE = {
  id: "net-rule",
  type: "RULE",
  options: { "boolean-op": "or", score: "-INFINITY" },
  expressions: [
    expression("e1", { operation: "not_defined", attribute: "uplink" }),
    expression("e2", { attribute: "uplink", operation: "lt", value: "1" }),
  ],
};

const CONSTRAINTS = {
  location: [
    {
      resource_id: "web",
      role: null,
      attributes: { constraint_id: "home", score: "50", node: "node1", rules: [] },
    },
    {
      resource_id: "web",
      role: null,
      attributes: { constraint_id: "net", score: null, rules: [RULE] },
    },
  ],
  colocation: [
    {
      resource_id: "web",
      with_resource_id: "disk",
      with_resource_role: "Promoted",
      attributes: { constraint_id: "with", score: "INFINITY" },
    },
  ],
  order: [
    {
      first_resource_id: "disk",
      first_action: "promote",
      then_resource_id: "web",
      then_action: "start",
      attributes: { constraint_id: "after", symmetrical: null, kind: "Mandatory" },
    },
  ],
};

/** `pcs resource config`, `constraint config`, `property config` and `resource defaults` as JSON, one after the other. */
export const PCS_JSON = [
  RESOURCES,
  CONSTRAINTS,
  { nvsets: values("o", { "no-quorum-policy": "ignore", "stonith-enabled": "false" }) },
  { instance_attributes: [], meta_attributes: values("rsc", { "resource-stickiness": "100" }) },
]
  .map((part) => `${JSON.stringify(part, null, 2)}\n`)
  .join("");

export const PCS_SCRIPT = `pcs resource create vip IPaddr2 cidr_netmask=24 ip="10.0.0.100" \\
  op monitor interval=10s timeout=20s --group web
pcs resource create nginx systemd:nginx op monitor interval=10s --group web
pcs resource create drbd ocf:linbit:drbd drbd_resource=r0 \\
  op monitor interval=29s role=Master monitor interval=31s role=Slave
pcs resource clone drbd disk notify=true promotable=true
pcs constraint location add home web node1 50
pcs constraint location web rule constraint-id=net score=-INFINITY not_defined uplink or uplink lt 1
pcs constraint colocation add web with master disk id=with
pcs constraint order promote disk then web kind=Mandatory id=after
pcs property set no-quorum-policy=ignore stonith-enabled=false
pcs resource defaults update resource-stickiness=100
`;
