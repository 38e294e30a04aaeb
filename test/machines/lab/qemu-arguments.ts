import { appendFileSync, truncateSync } from "node:fs";
import { join } from "node:path";
import type { MachineLab } from "./machine-lab.ts";

/**
 * eth0 is for the cluster and its clients, eth1 for storage, and eth2 for SSH and the BMCs. eth3 is an unconfigured
 * port on the switch of eth0, for bonds. The image derives the address 10.NET.0.N from the MAC address.
 */
export const PORTS = {
  eth0: { net: 77, mac: 77 },
  eth1: { net: 78, mac: 78 },
  eth2: { net: 76, mac: 76 },
  eth3: { net: 77, mac: 75 },
};

export type Port = keyof typeof PORTS;

const KERNEL_ARGUMENTS = [
  "root=/dev/vda rw console=ttyS0 net.ifnames=0 systemd.journald.forward_to_console=1",
  // These only save time. With fixed addresses, QEMU translates a library once instead of for each process.
  "mitigations=off rodata=off cryptomgr.notests no_timer_check norandmaps init_on_alloc=0",
  "systemd.show_status=0 systemd.mask=systemd-logind.service systemd.mask=systemd-journal-flush.service",
].join(" ");

const SECURITY_ARGUMENTS = {
  none: "audit=0",
  apparmor: "audit=1",
  selinux: "audit=1 security=selinux enforcing=1 sysctl.kernel.printk_ratelimit=0",
};

/** The machine type is microvm, because on others the kernel finds a second clock and corrects the slowed one. */
export function machineArguments(lab: MachineLab, number: number, slow: number): string[] {
  const name = `node${number}`;
  const path = join(lab.directory, name);
  const audit = SECURITY_ARGUMENTS[lab.image.security ?? "none"];
  const ports = Object.entries(PORTS).flatMap(([port, { mac }]) => [
    ["-netdev", `tap,id=${port},ifname=${name}${port},script=no,downscript=no`],
    ["-device", `virtio-net-pci,netdev=${port},romfile=,mac=52:54:00:00:${mac}:0${number}`],
  ]);
  return [
    ["-accel", "tcg", "-cpu", "Nehalem-v1", "-m", "1024"],
    ["-machine", "microvm,pcie=on,rtc=on,acpi=on"],
    ["-nodefaults", "-display", "none", "-no-shutdown", "-daemonize"],
    ["-kernel", join(lab.image.base, "vmlinux"), "-initrd", join(lab.image.base, "initrd")],
    [
      "-append",
      `${KERNEL_ARGUMENTS} ${audit} ${lab.clockArguments(slow)} systemd.hostname=${name}`,
    ],
    ["-serial", `file:${path}.console`, "-qmp", `unix:${path}.qmp,server=on,wait=off`],
    ["-drive", `if=none,id=root,cache=unsafe,file=${path}.qcow2`],
    ["-device", "virtio-blk-pci,drive=root", "-device", "virtio-rng-pci"],
    ...ports,
  ].flat();
}

/** An empty disk, /dev/disk/by-id/virtio-NAME. Guests that use the same name share it. */
export function diskArguments(
  lab: MachineLab,
  name: string,
  megabytes: number,
  sector = 512,
): string[] {
  const path = join(lab.directory, `${name}.raw`);
  appendFileSync(path, "");
  truncateSync(path, megabytes << 20);
  const sizes = `logical_block_size=${sector},physical_block_size=${sector}`;
  return [
    ...["-drive", `if=none,id=${name},format=raw,cache=unsafe,file=${path}`],
    ...["-device", `virtio-blk-pci,drive=${name},serial=${name},share-rw=on,${sizes}`],
  ];
}

/** A directory of the host, which `MOUNT_SHARE` mounts read-only. */
export function shareArguments(directory: string): string[] {
  return [
    ...["-fsdev", `local,id=share,path=${directory},security_model=none,readonly=on`],
    ...["-device", "virtio-9p-pci,fsdev=share,mount_tag=share"],
  ];
}

export const MOUNT_SHARE =
  "modprobe 9pnet_virtio && mount -t 9p -o ro,cache=loose,msize=512000 share /mnt";
