import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../src/tools/lab/lab.ts";

/**
 * Puts an agent named `mounted` into the lab: it mounts `device`, a directory, at `directory`. As
 * ocf:heartbeat:Filesystem does, it knows a mount by its directory; it needs no kernel module.
 */
export function installMounter(lab: Lab): void {
  const agent = join(lab.agentDir, "mounted");
  writeFileSync(agent, SCRIPT);
  chmodSync(agent, 0o755);
}

const SCRIPT = `#!/bin/sh
target=$OCF_RESKEY_directory
is_mounted() { grep -qF " $target " /proc/self/mounts; }
case $1 in
meta-data)
	echo '<resource-agent name="mounted"><version>1.0</version><parameters><parameter name="device"><content type="string"/></parameter><parameter name="directory" unique="1"><content type="string"/></parameter></parameters><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>'
	exit 0
	;;
esac
[ -n "$target" ] || exit 6
case $1 in
start) is_mounted || mount --bind "$OCF_RESKEY_device" "$target" ;;
stop) while is_mounted; do umount "$target" || exit 1; done ;;
monitor | status) is_mounted || exit 7 ;;
*) exit 3 ;;
esac
`;
