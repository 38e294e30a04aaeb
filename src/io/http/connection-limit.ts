import type { Server } from "node:http";
import type { Socket } from "node:net";

/** At the limit, a new connection replaces the oldest one without a request in progress, so idle clients keep no probe out. */
export function limitConnections(server: Server, limit: number): void {
  const open = new Set<Socket>();
  const idle = new Set<Socket>();
  const forget = (socket: Socket): void => {
    open.delete(socket);
    idle.delete(socket);
  };
  server.on("connection", (socket) => {
    open.add(socket);
    idle.add(socket);
    socket.once("close", () => forget(socket));
    if (open.size <= limit) return;
    const [oldest = socket] = idle;
    forget(oldest);
    oldest.destroy();
  });
  server.prependListener("request", ({ socket }, response) => {
    idle.delete(socket);
    response.once("close", () => open.has(socket) && idle.add(socket));
  });
}
