import { Guest } from "./guest.ts";
import type { MachineLab } from "./machine-lab.ts";
import { diskArguments } from "./qemu-arguments.ts";

const TARGET = "iqn.2026-01.org.example:shared";

/** Boots node3, which exports one disk to node1 and node2. */
export async function startTarget(lab: MachineLab) {
  const target = new Guest(lab, 3, diskArguments(lab, "lun", 64));
  await target.waitUntilUp();
  await target.sh(`targetcli <<END
/backstores/block create shared /dev/vdb
/iscsi create ${TARGET}
/iscsi/${TARGET}/tpg1/luns create /backstores/block/shared
/iscsi/${TARGET}/tpg1/acls create iqn.2026-01.org.example:node1
/iscsi/${TARGET}/tpg1/acls create iqn.2026-01.org.example:node2
exit
END`);
}
