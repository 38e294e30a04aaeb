"""Prints every command of the installed pcs and crmsh, one on each line."""
import importlib
import inspect
import pkgutil

from crmsh import ui_root
from pcs.cli import routing

NAVIGATION = "help ? -h --help up back end cd ls quit bye exit".split()


def routes(command):
    return inspect.getclosurevars(command).nonlocals.get("cmd_map") if inspect.isfunction(command) else None


def print_pcs(command, path):
    if not routes(command):
        print(*path)
    for name, below in (routes(command) or {}).items():
        # Names with an underscore are internal calls of pcsd.
        if name not in ("help", "pacemaker-status") and "_" not in name:
            print_pcs(below, [*path, name])


def print_crm(level, path):
    for name, child in level._children.items():
        if name in NAVIGATION or name.startswith("_"):
            continue
        if child.type == "level":
            print_crm(child.level, [*path, name])
        else:
            print(*path, name)


for module in pkgutil.iter_modules(routing.__path__):
    group = "property" if module.name == "prop" else module.name
    router = getattr(importlib.import_module(f"{routing.__name__}.{module.name}"), f"{group}_cmd", None)
    if router:
        print_pcs(router, [group])
print_crm(ui_root.Root, [])
