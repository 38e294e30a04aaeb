#!/usr/bin/python3 -S
"""Switches a guest through QEMU's monitor. It is a program because ipmi_sim calls it too.

Usage: power-switch.py SOCKET LOG get power | set power 0|1 | run QMP_COMMAND [JSON_ARGUMENTS]
Each `set power` is appended to LOG.
"""
import json
import socket
import sys

path, log, verb, what, *values = sys.argv[1:]
monitor = socket.socket(socket.AF_UNIX)
monitor.connect(path)
replies = map(json.loads, monitor.makefile())


def qmp(command: str, arguments: str = "{}") -> dict:
    monitor.sendall(json.dumps({"execute": command, "arguments": json.loads(arguments)}).encode())
    return next(each for each in replies if "return" in each or "error" in each)["return"]


def cut_power() -> None:
    qmp("stop")
    qmp("system_reset")
    while qmp("query-status")["status"] != "prelaunch":
        pass


qmp("qmp_capabilities")
is_on = qmp("query-status")["status"] not in ("prelaunch", "shutdown")
if verb == "run":
    qmp(what, *values)
elif (verb, what) == ("get", "power"):
    print(f"power:{int(is_on)}")
elif (verb, what) == ("set", "power"):
    with open(log, "a") as orders:
        print("off" if values == ["0"] else "on", file=orders)
    if values == ["0"]:
        cut_power()
    elif not is_on:
        cut_power()
        qmp("cont")
