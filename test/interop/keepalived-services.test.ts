import { expect, test } from "vitest";
import { inputFiles } from "./input-files.ts";
import { ADDRESSES, importedWhole } from "./keepalived-files.ts";

const { file } = inputFiles();

/** The definition for two hosts with this table, which must have no errors, and the services in it. */
function imported(table: string) {
  const text = `vrrp_instance VI_1 {
  interface eth0
  virtual_router_id 80
  virtual_ipaddress {
    10.0.0.99/24
    10.0.0.100/24
  }
}
${table}`;
  const hosts = ["a", "b"].map((name) => `${name}=${file(`${name}.conf`, text)}`);
  const whole = importedWhole(hosts, ADDRESSES);
  return {
    text: whole.text.replace(/; b\.conf:[\d, ]+/g, "").replaceAll("a.conf", "FILE"),
    services: whole.definition.services ?? [],
  };
}

/** A server with this check by HTTP. */
function http(settings: string): string {
  return `virtual_server 10.0.0.100 80 {\n real_server 10.0.0.3 80 {\n HTTP_GET {\n ${settings}\n }\n }\n }`;
}

test("a virtual server becomes a service with its servers, checks and the address of its instance", () => {
  const { services } = imported(`virtual_server 10.0.0.100 80 {
    delay_loop 6
    lb_algo wrr
    lb_kind DR
    persistence_timeout 50
    protocol TCP
    sorry_server 127.0.0.1 80
    real_server 10.0.0.11 80 {
      weight 3
      TCP_CHECK {
        connect_timeout 3
      }
    }
    real_server 10.0.0.12 80 {
      HTTP_GET {
        url {
          path /health
          status_code 200
        }
        connect_timeout 3
        retry 3
        delay_before_retry 1
      }
    }
  }`);
  expect(services).toMatchObject([
    {
      ...{ name: "VI_1-80", address: "10.0.0.100", port: 80, protocol: "tcp", resource: "VI_1" },
      ...{ mode: "direct", scheduler: "random", persistence: 50_000 },
      // The director itself, which is known by the address that it holds.
      sorry: { address: "10.0.0.100", port: 80 },
      servers: [
        {
          ...{ address: "10.0.0.11", port: 80, weight: 3 },
          check: { kind: "tcp", intervalMs: 6_000, timeoutMs: 3_000 },
        },
        {
          ...{ address: "10.0.0.12", port: 80, weight: 1 },
          check: {
            ...{ kind: "http", path: "/health", status: [{ from: 200, to: 200 }] },
            ...{ fall: 4, retryMs: 1_000 },
          },
        },
      ],
    },
  ]);
});

test("a group with addresses of both families becomes a service for each, with its own servers", () => {
  const { text, services } = imported(`virtual_server_group web {
    10.0.0.100 80
    fd00::100 80
    10.0.0.7-8 81
  }
  virtual_server group web {
    protocol TCP
    real_server 10.0.0.11 80 { TCP_CHECK { connect_timeout 3 } }
    real_server 10.0.0.100 80 { TCP_CHECK { connect_timeout 3 } }
    real_server fd00::11 80 { TCP_CHECK { connect_timeout 3 } }
    real_server fd00::12 80 { TCP_CHECK { connect_timeout 3 } }
  }
  virtual_server fd00::100 82 {
    protocol TCP
    real_server 10.0.0.11 80 { TCP_CHECK { connect_timeout 3 } }
  }`);
  expect(services.map(({ address, port, servers }) => [address, port, servers.length])).toEqual([
    ["10.0.0.100", 80, 1],
    ["fd00::100", 80, 2],
    ["10.0.0.7", 81, 2],
    ["10.0.0.8", 81, 2],
  ]);
  expect(text).toContain(
    "virtual_server fd00::100 (FILE:21) is left out: it has no real_server with another IPv6 address",
  );
});

test("without a protocol it is UDP, as for keepalived", () => {
  const { text, services } = imported(
    "virtual_server 10.0.0.100 53 {\n real_server 10.0.0.3 53 {\n}\n}",
  );
  expect(services).toMatchObject([{ protocol: "udp" }]);
  expect(text).toContain("has no protocol, which is UDP");
});

test("servers that are alike are a list, with the check that they share", () => {
  const server = (address: string) =>
    `real_server ${address} 5353 {\n DNS_CHECK {\n type A\n name www.example.org\n }\n }\n`;
  const { text, services } = imported(`virtual_server_group dns {
    10.0.0.100 53
    10.0.0.100-150 54
  }
  virtual_server group dns {
    lvs_sched sh
    protocol UDP
    ${server("10.0.0.11")} ${server("10.0.0.12")}
  }`);
  expect(text).toContain("servers: [ 10.0.0.11:5353, 10.0.0.12:5353 ]");
  expect(text).toContain("# - virtual_server 10.0.0.100-150 54 (FILE:11) is left out:");
  expect(services).toMatchObject([
    { name: "VI_1-53", protocol: "udp", mode: "nat", scheduler: "source-hash" },
  ]);
});

test.each([
  {
    quorum: "quorum 6",
    weights: [3, 3, 5],
    expected: { quorum: 6, quorumWeight: { hysteresis: 0 } },
  },
  {
    quorum: "quorum 6\n hysteresis 2",
    weights: [3, 3, 5],
    expected: { quorum: 6, quorumWeight: { hysteresis: 2 } },
  },
  // All weights are 1: it is a number of servers.
  { quorum: "quorum 2", weights: [1, 1, 1], expected: { quorum: 2 } },
  // Any server is enough.
  { quorum: "quorum 3", weights: [3, 3, 5], expected: { quorum: 1 } },
])("$quorum with weights $weights", ({ quorum, weights, expected }) => {
  const servers = weights.map(
    (weight, n) => `real_server 10.0.0.1${n} 80 {\n weight ${weight}\n }\n`,
  );
  const { text, services } = imported(
    `virtual_server 10.0.0.100 80 {\n ${quorum}\n ${servers.join("")} }`,
  );
  expect(text).not.toContain("(FILE:1");
  const { quorum: number, quorumWeight } = services[0]!;
  expect({ quorum: number, ...(quorumWeight && { quorumWeight }) }).toEqual(expected);
});

test("checks keep the time and the tries that they had, under any name", () => {
  const script = "MISC_CHECK {\n misc_path /x.sh\n";
  const { text, services } = imported(`virtual_server 10.0.0.100 80 {
    delay_loop 6
    persistence_timeout 0
    real_server 10.0.0.11 80 {
      ${script} }
    }
    real_server 10.0.0.12 80 {
      ${script} misc_timeout 4\n }
    }
    real_server 10.0.0.13 80 {
      TCP_CHECK {
        connect_timeout 10
      }
    }
    real_server 10.0.0.14 80 {
      SMTP_CHECK {
        host {
          connect_ip 10.0.0.14
          connect_port 2525
        }
        nb_get_retry 4
      }
    }
  }`);
  expect(services).toMatchObject([
    {
      servers: [
        { check: { kind: "command", timeoutMs: 6_000 } },
        { check: { kind: "command", timeoutMs: 4_000 } },
        { check: { kind: "tcp", timeoutMs: 6_000 } },
        { check: { kind: "smtp", port: 2525, fall: 5 } },
      ],
    },
  ]);
  expect(services[0]?.persistence).toBeNull();
  expect(text).not.toContain("left out");
});

test("a quorum that all servers together don't have is theirs", () => {
  const { text, services } = imported(
    "virtual_server 10.0.0.100 80 {\n quorum 9\n real_server 10.0.0.3 80 {\n weight 4\n }\n real_server 10.0.0.4 80 {\n }\n }",
  );
  expect(text).toContain(
    "quorum (FILE:10) exceeds the total weight of the servers: the service uses 5",
  );
  expect(services).toMatchObject([{ quorum: 5, quorumWeight: { hysteresis: 0 } }]);
});

test.each([
  [
    "virtual_server fwmark 1 {\n }",
    "virtual_server fwmark 1 (FILE:9) is left out: a service has one",
  ],
  [
    "virtual_server 10.0.0.100 25 {\n quorum_up /x.sh\n real_server 10.0.0.3 25 {\n }\n }",
    "quorum_up (FILE:10) is left out: an alert with select: [attributes] reports",
  ],
  [
    "virtual_server 10.0.0.100 25 {\n real_server 10.0.0.3 25 {\n uthreshold 9\n }\n }",
    "uthreshold (FILE:11) is left out: services have no such setting",
  ],
  [
    "virtual_server 10.0.0.100 25 {\n real_server 10.0.0.3 25 {\n inhibit_on_failure\n }\n }",
    "inhibit_on_failure (FILE:11) is left out: the connections of a server end when it is down",
  ],
  [http("url {\n path /\n digest 9b3a\n }"), "digest (FILE:14) is left out: `body: TEXT` in the"],
  [
    http("url {\n path /\n }\n url {\n path /two\n }"),
    "url (FILE:15) is left out: a check requests",
  ],
  [
    http("connect_ip 10.0.0.4"),
    "connect_ip (FILE:12) is left out: checks connect to the server's own",
  ],
  [
    "virtual_server 10.0.0.100 53 {\n real_server 10.0.0.3 53 {\n DNS_CHECK {\n name www.example.org\n }\n }\n }",
    "DNS_CHECK (FILE:11) asks for an SOA record, which must exist; for a host: type: A",
  ],
])("what has no counterpart is listed with its line: %j", (table, expected) => {
  expect(imported(table).text).toContain(`# - ${expected}`);
});

/** A server that is asked every 6 s. */
const asked = (check: string) =>
  `virtual_server 10.0.0.100 80 {\n delay_loop 6\n protocol TCP\n real_server 10.0.0.3 80 {\n ${check}\n }\n }`;

// keepalived.conf(5): retry, delay_before_retry and connect_timeout.
test.each([
  ["TCP_CHECK {\n }", { timeoutMs: 5_000, fall: 2, rise: 1, retryMs: 1_000 }],
  ["HTTP_GET {\n url {\n path /\n }\n }", { timeoutMs: 5_000, fall: 2, rise: 1, retryMs: 3_000 }],
  ["DNS_CHECK {\n type A\n }", { timeoutMs: 5_000, fall: 4, rise: 1 }],
  ["MISC_CHECK {\n misc_path /x.sh\n }", { timeoutMs: 6_000, fall: 1, rise: 1 }],
  ["TCP_CHECK {\n retry 0\n }", { fall: 1 }],
])("what a check does not say is as under keepalived: %j", (check, expected) => {
  expect(imported(asked(check)).services).toMatchObject([{ servers: [{ check: expected }] }]);
});

test("a text without special characters is what the answer must have in it", () => {
  const url = (more: string) => asked(`SSL_GET {\n sni_name w.example\n url {\n ${more}\n }\n }`);
  const plain = imported(url('regex "all is well"'));
  expect(plain.text).not.toContain("left out");
  expect(plain.services).toMatchObject([
    { servers: [{ check: { body: "all is well", sni: "w.example" } }] },
  ]);
  const special = imported(url("regex ^OK$\n regex_options caseless")).text;
  expect(special).toContain("# - regex (FILE:16) is left out: `body: TEXT`");
});

test("a check without an interval has the time that it had for its answer", () => {
  const { text, services } = imported(
    "virtual_server 10.0.0.100 80 {\n protocol TCP\n real_server 10.0.0.3 80 {\n TCP_CHECK {\n connect_timeout 4\n }\n }\n }",
  );
  expect(services).toMatchObject([
    { servers: [{ check: { intervalMs: 4_000, timeoutMs: 4_000 } }] },
  ]);
  expect(text).not.toContain("connect_timeout");
});

test("servers have the weight of their service where they have none", () => {
  const { services } = imported(
    "virtual_server 10.0.0.100 80 {\n protocol TCP\n weight 5\n real_server 10.0.0.3 80 {\n }\n }",
  );
  expect(services).toMatchObject([{ servers: [{ weight: 5 }] }]);
});

test.each([
  ["lb_algo fo", "", "lb_algo fo (FILE:11) is left out: all servers get connections"],
  ["lb_kind DSR", "", 'lb_kind (FILE:11) is left out: "DSR" is none of NAT, DR and TUN'],
  ["lvs_method TUN type gue port 5555", "", "is a tunnel of type ipip here, not gue"],
  ["lbs_sched rr", "", "lbs_sched (FILE:11) is left out: services have no such setting"],
  ["", "lvs_method DR", "lvs_method (FILE:13) is left out: packets reach all servers"],
  ["", "weight 1;", 'weight (FILE:13) is left out: "1;" is not a number from 0 to 65535'],
  [
    "real_server 10.0.0.100 80 {\n }",
    "",
    "real_server (FILE:11) is left out: a service cannot forward",
  ],
  ["real_server web1 81 {\n }", "", 'real_server (FILE:11) is left out: "web1" is not an address'],
])("a service says what it leaves out: %j %j", (service, server, expected) => {
  const text = `virtual_server 10.0.0.100 80 {\n protocol TCP\n ${service}\n real_server 10.0.0.3 80 {\n ${server}\n }\n }`;
  expect(imported(text).text).toContain(expected);
});

test("who got mails about servers is told what reports them here", () => {
  const defs = (more: string) =>
    `global_defs {\n notification_email {\n a@b.example\n }\n ${more}\n }\n`;
  const table = asked("TCP_CHECK {\n }");
  const told = "notification_email (FILE:10) gets no mails about the servers of a service";
  expect(imported(defs("") + table).text).toContain(told);
  expect(imported(defs("smtp_alert_checker off") + table).text).not.toContain(told);
});
