/** The commands that open a UDP port in the common firewalls. */
export function openPortCommands(port: number | string): string {
  return (
    `firewall-cmd --add-port=${port}/udp --permanent && firewall-cmd --reload; or ufw allow ${port}/udp; ` +
    `or nft insert rule inet filter input udp dport ${port} accept`
  );
}
