import { withList } from "../../core/listed-text.ts";

/** Lists the commands that open a UDP port in the common firewalls. */
export function openPortCommands(port: number | string): string {
  return withList("open the port with the command for your firewall", [
    `firewall-cmd --add-port=${port}/udp --permanent && firewall-cmd --reload`,
    `ufw allow ${port}/udp`,
    `nft insert rule inet filter input udp dport ${port} accept`,
  ]);
}
