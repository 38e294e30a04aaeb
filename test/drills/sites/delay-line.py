"""Usage: delay-line.py DEVICE MS. Returns every packet of a TUN device after a delay, because not every kernel has netem."""
import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN_NO_PI = 0x1001

tun = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH", sys.argv[1].encode(), IFF_TUN_NO_PI))
delay = int(sys.argv[2]) / 1000
queue = collections.deque()
while True:
    wait = max(0, queue[0][0] - time.monotonic()) if queue else None
    if select.select([tun], [], [], wait)[0]:
        queue.append((time.monotonic() + delay, os.read(tun, 65536)))
    while queue and queue[0][0] <= time.monotonic():
        os.write(tun, queue.popleft()[1])
