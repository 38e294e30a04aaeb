#!/usr/bin/python3 -S
"""Usage: quiet-clients.py ADDRESS PORT COUNT

Opens HTTP connections. For each line of input, sends one request on each, and prints how many got an answer.
"""
import random
import socket
import sys


def is_answered(connection: socket.socket) -> bool:
    try:
        connection.sendall(b"HEAD / HTTP/1.1\r\nHost: lab\r\n\r\n")
        return connection.recv(1000) != b""
    except OSError:
        return False


address, port, count = sys.argv[1:]
connections = [socket.create_connection((address, int(port)), timeout=30) for _ in range(int(count))]
order = random.Random(1)
for _ in sys.stdin:
    # In their original order, the scheduler would guess each connection's server.
    order.shuffle(connections)
    print(sum(map(is_answered, connections)), flush=True)
