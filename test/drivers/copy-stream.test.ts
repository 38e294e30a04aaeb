import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import {
  connectStream,
  createStreamServer,
  frame,
  readStream,
} from "../../src/drivers/mysql/copies/copy-stream.ts";

async function transfer(secret: string, ...frames: Buffer[]) {
  const server = createStreamServer("secret", (socket) => socket.end(Buffer.concat(frames)));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const socket = await connectStream(secret, "127.0.0.1", (server.address() as AddressInfo).port);
  return await text(readStream(socket, { size: () => undefined, keys: () => undefined }));
}

const data = frame("data", "x".repeat(100_000));

test("a node with the secret gets the data", async () => {
  expect(await transfer("secret", data, data, frame("end", ""))).toHaveLength(200_000);
});

test("a node with another secret gets none", async () => {
  await expect(transfer("other", data, frame("end", ""))).rejects.toThrow(/SSL|ssl|socket/);
});

test("a stream that ends early, or with an error, is no copy", async () => {
  await expect(transfer("secret", data)).rejects.toThrow("the copy was interrupted");
  await expect(transfer("secret", data, frame("end", "disk error"))).rejects.toThrow("disk error");
});
