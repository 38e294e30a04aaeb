import { createSocket } from "node:dgram";
import { createServer as createHttp } from "node:http";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { afterEach, expect, test } from "vitest";
import { probeServer } from "../../src/io/probes/server-probe.ts";
import type {
  HttpCheckOptions,
  ServerCheck,
} from "../../src/model/definition/service-definition.ts";

const PACE = { intervalMs: 1_000, timeoutMs: 3_000, rise: 1, fall: 1 };
const open: { close(): unknown }[] = [];

afterEach(() => {
  for (const each of open.splice(0)) each.close();
});

type WithoutPace<Check> = Check extends ServerCheck ? Omit<Check, keyof typeof PACE> : never;
type Question = WithoutPace<ServerCheck>;

async function ask(question: Question, port: number, timeoutMs = 3_000) {
  const check = { ...PACE, timeoutMs, ...question } as ServerCheck;
  const server = { name: "web1", address: "127.0.0.1", port };
  return await probeServer({ id: "web/web1", runId: 1, check, server });
}

async function listen(server: Server): Promise<number> {
  open.push(server);
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  return (server.address() as AddressInfo).port;
}

/** A server that says these lines, one after the other, whenever it hears something. */
function talking(...lines: string[]): Promise<number> {
  return listen(
    createServer((socket: Socket) => {
      const left = [...lines];
      socket.on("error", () => undefined);
      socket.write(left.shift() ?? "");
      socket.on("data", () => socket.write(left.shift() ?? ""));
    }),
  );
}

test("a port that is closed says why", async () => {
  const port = await listen(createServer());
  expect(await ask({ kind: "tcp" }, port)).toEqual({ ok: true });
  for (const each of open.splice(0)) await new Promise((done) => (each as Server).close(done));
  const refused = { ok: false, detail: "connection refused" };
  expect(await ask({ kind: "tcp" }, port)).toEqual({ ...refused, isRefused: true });
  expect(await ask({ kind: "tcp", port }, 1)).toEqual(refused);
});

test("HTTP: status, text and the name of the site count", async () => {
  const port = await listen(
    createHttp((request, response) => {
      response.statusCode = request.url === "/bad" ? 503 : 200;
      response.end(`this is ${request.headers.host}`);
    }),
  );
  const http = (more: Partial<HttpCheckOptions>) =>
    ask({ kind: "http", path: "/", tls: false, status: [{ from: 200, to: 399 }], ...more }, port);
  expect(await http({ host: "www.example.org", body: "www.example.org" })).toEqual({ ok: true });
  expect(await http({ path: "/bad" })).toEqual({ ok: false, detail: "answered 503" });
  expect(await http({ path: "/bad", status: [{ from: 503, to: 503 }] })).toEqual({ ok: true });
  expect(await http({ body: "well" })).toEqual({
    ok: false,
    detail: 'answered 200 without "well"',
  });
});

test("SMTP: a server that greets and one that is too busy", async () => {
  const smtp = { kind: "smtp", hello: "lb" } as const;
  const well = await talking("220 mail ready\r\n", "250-mail\r\n250 SIZE\r\n", "221 bye\r\n");
  expect(await ask(smtp, well)).toEqual({ ok: true });
  const busy = await talking("421 too busy\r\n");
  expect(await ask(smtp, busy)).toEqual({ ok: false, detail: "answered 421 too busy" });
});

test("who accepts and never answers is given up in time", async () => {
  const port = await talking();
  expect(await ask({ kind: "smtp", hello: "lb" }, port, 200)).toEqual({
    ok: false,
    detail: "no answer in 200 ms",
  });
});

test.each([
  ["exit 3", "exit code 3"],
  ["echo starting; echo replica is 40 s behind >&2; exit 1", "exit code 1: replica is 40 s behind"],
  ["sleep 60 & echo late; exit 2", "exit code 2: late"],
])("a command that fails says why: %s", async (command, detail) => {
  expect(await ask({ kind: "command", command }, 80)).toEqual({ ok: false, detail });
});

test("what a server does not like about TLS is told without the rest of OpenSSL's message", async () => {
  const port = await talking("HTTP/1.1 400 Bad Request\r\n\r\n");
  const status = [{ from: 200, to: 399 }];
  const { detail } = await ask({ kind: "http", path: "/", tls: true, status }, port);
  expect(detail).toMatch(/^TLS fails: [a-z0-9 ]+$/);
});

test("a command is told the server", async () => {
  const command = '[ "$SERVER_NAME $SERVER_ADDRESS $SERVER_PORT" = "web1 127.0.0.1 8080" ]';
  expect(await ask({ kind: "command", command }, 8080)).toEqual({ ok: true });
  expect(await ask({ kind: "command", command }, 8081)).toMatchObject({ ok: false });
});

test("DNS: an answer with a record, and one that there is no such name", async () => {
  const socket = createSocket("udp4");
  open.push(socket);
  socket.on("message", (question, from) => {
    // RFC 1035, 4.1.1: the same id and question; NXDOMAIN, or one answer (an A record).
    const isKnown = question.includes("known");
    const header = Buffer.from([0x81, isKnown ? 0x80 : 0x83, 0, 1, 0, isKnown ? 1 : 0, 0, 0, 0, 0]);
    const end = question.indexOf(0, 12) + 5;
    const record = Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, 10, 0, 0, 1]);
    const parts = [question.subarray(0, 2), header, question.subarray(12, end)];
    socket.send(Buffer.concat(isKnown ? [...parts, record] : parts), from.port, from.address);
  });
  await new Promise<void>((done) => socket.bind(0, "127.0.0.1", done));
  const { port } = socket.address();
  const dns = (name: string) => ask({ kind: "dns", name, type: "A" }, port);
  expect(await dns("known.example.org")).toEqual({ ok: true });
  expect(await dns("other.example.org")).toEqual({ ok: false, detail: "there is no such name" });
});
