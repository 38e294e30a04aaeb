import { describe, expect, test } from "vitest";
import { interfaceFault } from "../../src/controller/host/address-place.ts";
import { AddressWatch } from "../../src/controller/host/address-watch.ts";
import type { InterfaceState, NetworkState } from "../../src/model/network/network-state.ts";
import type { AddressResource } from "../../src/policy/address-resources.ts";

const VIP: AddressResource = {
  id: "vip",
  address: "10.79.0.100",
  nic: undefined,
  onLinkOnly: false,
  needsLink: true,
  isManaged: true,
  hasCompany: false,
};

type Link = "up" | "no-carrier" | "down";

function link(name: string, how: Link, ...addresses: string[]): InterfaceState {
  return { name, isUp: how !== "down", hasCarrier: how === "up", addresses };
}

function network(...interfaces: InterfaceState[]): NetworkState {
  return { interfaces, routes: [] };
}

describe("where an address belongs", () => {
  const eth0 = link("eth0", "up", "10.77.0.1/24");
  const viaEth0 = { to: "0.0.0.0/0", interface: "eth0", hasGateway: true };
  const cases: readonly (readonly [string, NetworkState, Partial<AddressResource>, unknown])[] = [
    [
      "the interface in its network",
      network(eth0, link("eth1", "up", "10.79.0.1/24")),
      {},
      undefined,
    ],
    [
      "that interface without a carrier",
      network(eth0, link("eth1", "no-carrier", "10.79.0.1/24")),
      {},
      { code: "no-carrier", interface: "eth1" },
    ],
    [
      "that interface disabled: it has no route then, and the default route is none to it",
      { ...network(eth0, link("eth1", "down", "10.79.0.1/24")), routes: [viaEth0] },
      {},
      { code: "down", interface: "eth1" },
    ],
    ["nothing leads to it", network(eth0), {}, { code: "no-route" }],
    ["routes are not known", { interfaces: [eth0] }, {}, undefined],
    ["through a gateway", { ...network(eth0), routes: [viaEth0] }, {}, undefined],
    [
      "IPaddr2 takes no interface that has only a gateway to it",
      { ...network(eth0), routes: [viaEth0] },
      { onLinkOnly: true },
      { code: "no-route" },
    ],
    ["nic names it", network(eth0), { nic: "eth0" }, undefined],
    [
      "nic names one that is not there",
      network(eth0),
      { nic: "bond0" },
      { code: "missing", interface: "bond0" },
    ],
    [
      "the link does not matter",
      network(link("eth1", "no-carrier", "10.79.0.1/24")),
      { needsLink: false },
      undefined,
    ],
    [
      "one of several",
      network(eth0, link("eth1", "no-carrier", "10.79.0.1/24")),
      { address: "10.77.0.100", others: ["10.79.0.100"] },
      { code: "no-carrier", interface: "eth1" },
    ],
    [
      "on lo it is that of a real server",
      network(
        { ...link("lo", "up", "10.79.0.100/32"), isLocal: true },
        link("eth1", "no-carrier", "10.79.0.1/24"),
      ),
      {},
      { code: "no-carrier", interface: "eth1" },
    ],
    [
      "a link-local address is another one elsewhere",
      network(link("eth0", "no-carrier", "fe80::1/64"), link("eth1", "up")),
      { address: "fe80::1", nic: "eth1" },
      undefined,
    ],
    [
      "the narrowest network that has it, though its length ends within a byte",
      network(
        link("eth0", "up", "10.79.0.1/16", "10.79.0.129/26"),
        link("eth1", "no-carrier", "10.79.0.65/26"),
        link("eth2", "up", "a4f:40::1/26"),
      ),
      {},
      { code: "no-carrier", interface: "eth1" },
    ],
    [
      "IPv6, in another spelling",
      network(link("eth1", "no-carrier", "fd00::1/64")),
      { address: "fd00:0:0::0:100" },
      { code: "no-carrier", interface: "eth1" },
    ],
  ];
  test.each(cases)("%s", (_, state, extra, fault) => {
    expect(interfaceFault(state, { ...VIP, ...extra }, undefined)).toEqual(fault);
  });
});

/** One node: what it says after each change, with the times. */
class Host {
  readonly #watch = new AddressWatch();
  readonly said: string[] = [];
  resource = VIP;
  isActive = false;
  isChanging = false;
  isRestoring = false;
  state = network();
  #now = 1_000_000;

  /** Lets time pass, stepping whenever something is due. */
  after(ms: number): this {
    const end = this.#now + ms;
    for (let due = this.#watch.nextDeadline(); due !== undefined && due <= end;) {
      this.#now = Math.max(due, this.#now);
      this.#look();
      due = this.#watch.nextDeadline();
    }
    this.#now = end;
    return this;
  }

  eth1(how: Link, ...addresses: string[]): this {
    this.state = network(link("eth1", how, "10.79.0.1/24", ...addresses));
    this.#look();
    return this;
  }

  take(): string[] {
    return this.said.splice(0);
  }

  #look(): void {
    const { isChanging, isRestoring } = this;
    const active = { resource: "vip", address: VIP.address, isChanging, isRestoring };
    const outputs = this.#watch.look(this.#now, {
      state: this.state,
      resources: [this.resource],
      active: this.isActive ? [active] : [],
    });
    for (const each of outputs) {
      if (each.kind === "attribute")
        this.said.push(`${this.#now % 1_000_000}: ${each.value ?? "-"}`);
      else if (each.kind !== "note") this.said.push(`${this.#now % 1_000_000}: ${each.kind}`);
    }
  }
}

const UP = "10.79.0.100/24";

function holder(): Host {
  const host = new Host();
  host.isActive = true;
  return host.eth1("up", UP).after(100_000);
}

describe("what a node tells of its link", () => {
  test("that of a standby is told at once, and trusted again soon after it is back", () => {
    const host = new Host().eth1("up").after(100_000);
    host.eth1("no-carrier");
    expect(host.take()).toEqual(["100000: no-carrier:eth1"]);
    host.after(5_000).eth1("up").after(5_000);
    expect(host.take()).toEqual(["105300: -"]);
  });

  test("a node that starts without a link says so with its first word", () => {
    expect(new Host().eth1("no-carrier").take()).toEqual(["0: no-carrier:eth1"]);
  });

  test("the holder waits a moment: the others may lose theirs in the same moment", () => {
    const host = holder();
    host.eth1("no-carrier", UP).after(5_000);
    expect(host.take()).toEqual(["100300: no-carrier:eth1"]);
    host.eth1("up", UP);
    expect(host.take()).toEqual(["105000: announce", "105000: -"]);
  });

  test("a blink of the holder's link is none", () => {
    const host = holder();
    host.eth1("no-carrier", UP).after(200).eth1("up", UP).after(5_000);
    expect(host.take()).toEqual(["100200: announce"]);
  });

  test("with a database beside it, the others leave the holder more time to come back", () => {
    const host = new Host();
    host.resource = { ...VIP, hasCompany: true };
    host.eth1("no-carrier").after(5_000).eth1("up").after(5_000);
    expect(host.take()).toEqual(["0: no-carrier:eth1", "7000: -"]);
  });

  test("a link that flaps is unsteady for longer each time, until it was steady for a while", () => {
    const host = new Host().eth1("up").after(100_000);
    for (let i = 0; i < 3; i++) host.eth1("no-carrier").after(10).eth1("up").after(5_000);
    expect(host.take()).toEqual([
      ...["100000: no-carrier:eth1", "100310: -"],
      ...["105010: no-carrier:eth1", "105320: unsteady:eth1", "107020: -"],
      ...["110020: no-carrier:eth1", "110330: unsteady:eth1", "114030: -"],
    ]);
    host.after(60_000).eth1("no-carrier").after(10).eth1("up").after(5_000);
    expect(host.take()).toEqual(["175030: no-carrier:eth1", "175340: -"]);
  });

  test("an interface that appears is used at once", () => {
    const host = new Host();
    host.resource = { ...VIP, nic: "eth1" };
    host.after(0);
    host.state = network(link("eth0", "up"));
    host.eth1("down");
    expect(host.take()).toEqual(["0: down:eth1"]);
    host.after(1_000).eth1("up");
    expect(host.take()).toEqual(["1000: -"]);
  });

  test("a route that is missing is looked for, ever less often", () => {
    const host = new Host();
    host.resource = { ...VIP, address: "192.0.2.1" };
    host.eth1("up").after(1_000);
    expect(host.take()).toEqual([
      "0: no-route",
      "100: read-routes",
      "300: read-routes",
      "700: read-routes",
    ]);
  });
});

describe("an address that somebody takes away", () => {
  test("is put up again, again and again after growing pauses", () => {
    const host = holder();
    host.eth1("up").after(1_000);
    const times = [100_000, 100_100, 100_300, 100_700];
    expect(host.take()).toEqual(times.map((at) => `${at}: restore`));
    host.eth1("up", UP).after(10_000);
    expect(host.take()).toEqual([]);
  });

  test("is not asked for twice while its agent takes its time", () => {
    const host = holder();
    host.eth1("up");
    host.isRestoring = true;
    host.after(2_000);
    host.isRestoring = false;
    host.after(50).eth1("up", UP).after(10_000);
    expect(host.take()).toEqual(["100000: restore"]);
  });

  test("is left alone while its agent is at work, and afterwards unless it was seen again", () => {
    const host = holder();
    host.isChanging = true;
    host.eth1("up");
    host.isChanging = false;
    host.eth1("up").after(1_000);
    expect(host.take()).toEqual([]);
    host.eth1("up", UP).eth1("up");
    expect(host.take()).toEqual(["101000: restore"]);
  });

  test("is left to whoever took it where the cluster may not act", () => {
    const host = holder();
    host.resource = { ...VIP, isManaged: false };
    host.eth1("up").after(10_000);
    expect(host.take()).toEqual([]);
  });
});

describe("a link with many addresses", () => {
  const resources = Array.from({ length: 200 }, (_, i) => ({
    ...VIP,
    id: `r${i}`,
    address: `10.79.0.${i + 2}`,
  }));
  const active = resources.map(({ id, address }) => {
    return { resource: id, address, isChanging: false, isRestoring: false };
  });

  test("is one announcement when it returns, and the log names each", () => {
    const watch = new AddressWatch();
    const look = (now: number, how: Link) => {
      const state = network(link("eth1", how, ...active.map(({ address }) => `${address}/24`)));
      return watch.look(now, { state, resources, active });
    };
    look(0, "up");
    look(1_000, "no-carrier");
    const lost = look(2_000, "no-carrier");
    expect(lost.filter(({ kind }) => kind === "attribute")).toHaveLength(200);
    const lines = lost.flatMap((each) => (each.kind === "note" ? [each.message] : []));
    expect(lines).toHaveLength(200);
    expect(lines.at(-1)).toBe(
      "r199: 10.79.0.201 cannot be served here: interface eth1 has no carrier",
    );
    expect(look(3_000, "up").filter(({ kind }) => kind === "announce")).toHaveLength(1);
  });
});
