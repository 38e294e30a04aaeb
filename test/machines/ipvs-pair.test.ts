import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { spawnBound } from "../../src/tools/lab/at-end.ts";
import { Guest } from "./lab/guest.ts";
import { GuestPair, LEDGER } from "./lab/guest-pair.ts";
import { PLANNED_WORK, survive, testEvents } from "./lab/machine-events.ts";
import { eventually } from "./lab/machine-lab.ts";

const FRONT = "10.77.0.110";

let servers: Guest;
const pair = new GuestPair({ address: "front", readLedger: () => servers.sh("cat /srv/ledger") });

/** One guest has the addresses of all servers in ipvs.yaml. */
async function startServers() {
  servers = new Guest(pair.lab, 3);
  await servers.waitUntilUp();
  await servers.write("/opt/ledger.py", readFileSync(LEDGER, "utf8"));
  await servers.write(
    "/etc/nginx/sites-enabled/lab",
    "server { listen 8081; listen 83; keepalive_timeout 1h; return 204; }",
  );
  await servers.sh(`sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
    for host in 11 12; do ip address add 10.78.0.$host/24 dev eth1; done
    for host in 21 22 23; do ip address add 10.77.0.$host/24 dev eth0; done
    modprobe ipip; ip link set tunl0 up; ip address add ${FRONT}/32 dev tunl0
    ip rule add from 10.78.0.0/24 table 78; ip route add 10.77.0.0/24 via 10.78.0.110 table 78
    systemctl start nginx
    systemd-run python3 -S /opt/ledger.py serve /srv/ledger 82`);
}

test("two directors forward through IPVS", async () => {
  await Promise.all([startServers(), pair.initialize()]);
  await pair.startWith("ipvs.yaml");
  pair.startClient(FRONT, 82);
  expect(await (await pair.healthy()).sh("ipvsadm -Ln")).toMatch(/Masq.*Route.*Tunnel/s);
});

test("quiet connections survive a rolling reboot and the next move", async () => {
  const program = join(import.meta.dirname, "lab/quiet-clients.py");
  const clients = spawnBound("ip", pair.lab.inside(program, FRONT, "81", "20"), {});
  const answered = async () => {
    clients.stdin!.write("\n");
    return Number(String(await once(clients.stdout!, "data")));
  };
  for (const event of [PLANNED_WORK.reboot, PLANNED_WORK.reboot, PLANNED_WORK.standby]) {
    const active = await pair.healthy();
    expect(await answered()).toBe(20);
    const known = () => pair.peerOf(active).sh(`ipvsadm -Lnc | grep -c 'ESTABLISHED.*${FRONT}:81'`);
    await eventually(async () => expect(await known()).toBe("20"));
    await survive(pair, event, active);
  }
  expect(await answered()).toBe(20);
});

testEvents(pair);
