#!/usr/bin/python3 -S
"""A service that stores numbers, and its client.

ledger.py serve FILE PORT      appends each line to FILE, syncs it, and then echoes it; exits on any I/O error
ledger.py write ADDRESS PORT   sends 1, 2, 3 ..., and prints each number that was confirmed
"""
import itertools
import os
import socket
import sys
import time


def serve(path: str, port: int) -> None:
    file = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_SYNC)
    listener = socket.create_server(("", port))
    while True:
        with listener.accept()[0] as client:
            try:
                client.settimeout(1)
                line = client.recv(100)
            except OSError:
                continue
            os.write(file, line)
            try:
                client.sendall(line)
            except OSError:
                continue


def write(address: str, port: int) -> None:
    for number in itertools.count(1):
        line = b"%d\n" % number
        time.sleep(0.5)
        try:
            with socket.create_connection((address, port), timeout=3) as server:
                server.sendall(line)
                reply = server.recv(100)
        except OSError:
            continue
        if reply == line:
            print(number, flush=True)


{"serve": serve, "write": write}[sys.argv[1]](sys.argv[2], int(sys.argv[3]))
