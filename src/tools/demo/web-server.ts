import { createServer } from "node:http";
import { networkInterfaces } from "node:os";

/** A small web service that answers with the first address of its node. Usage: web-server ADDRESS PORT */
const [address = "0.0.0.0", port = "8080"] = process.argv.slice(2);
createServer((_request, response) => {
  const own = networkInterfaces()["eth0"]?.find((each) => each.address !== address);
  response.setHeader("connection", "close");
  response.end(`served by ${own?.address}\n`);
}).listen(Number(port), address);
