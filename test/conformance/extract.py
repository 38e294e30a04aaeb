#!/usr/bin/env python3
"""Turn Pacemaker's scheduler regression data into one JSON file per case.

  extract.py --suite DIR [--list cts-scheduler.in] [--out DIR] [--xml DIR]

Prints every line of a summary that no rule took; there should be none.
"""
import argparse
import ast
import json
import os
import re
import shutil
import sys
import xml.etree.ElementTree as ET
from datetime import datetime, timezone

import suite

STALE = {"bundle-order-partial"}    # not run by the suite; summary in a format dropped years ago


# --- the list of cases -----------------------------------------------------

def case_list(path):
    """{name: {description, group, at}} from the calls SchedulerTest(name, text[, args])."""
    cases, group = {}, 0

    def called(node, name):
        return isinstance(node, ast.Call) and getattr(node.func, "id", "") == name

    for node in ast.walk(ast.parse(open(path, encoding="utf-8").read())):
        if not called(node, "SchedulerTestGroup"):
            continue
        group += 1
        for test in node.args[0].elts:
            if called(test, "SchedulerTest"):
                name, text, args = ([ast.literal_eval(a) for a in test.args] + [[]])[:3]
                assert not args or args[0] == "-t" and len(args) == 2, args
                cases[name] = {"description": text, "group": group,
                               "at": args[1] if args else None}
    return cases


# --- features of the input -------------------------------------------------

def truthy(values):
    return any(v.lower() in ("true", "on", "yes", "y", "1") for v in values)


def features(root):
    conf, status = root.find("configuration"), root.find("status")
    status = ET.Element("status") if status is None else status
    pairs = {}
    for pair in root.iter("nvpair"):
        pairs.setdefault(pair.get("name") or "", set()).add(pair.get("value") or "")

    def on(name):
        return truthy(pairs.get(name, ()))

    def off(name):
        return bool(pairs.get(name)) and not all(map(truthy, [[v] for v in pairs[name]]))

    def has(*names):
        return any(n in pairs for n in names)

    def el(path):
        return root.find(".//" + path) is not None

    def attr(tag, name, *values):
        return any(e.get(name) is not None and (not values or e.get(name) in values)
                   for e in root.iter(tag))

    ids = {e.get("id") for tag in ("primitive", "bundle") for e in conf.iter(tag)}
    known = tuple(b.get("id") + "-" for b in conf.iter("bundle"))
    guests = pairs.get("remote-node", set())
    history = [suite.base(e.get("id")) for e in status.iter("lrm_resource")]
    orphan = any(h not in ids and h not in guests and not h.startswith(known or "\0") for h in history)
    ops = list(status.iter("lrm_rsc_op"))
    nodes = list(status.iter("node_state"))

    found = {
        "primitive": el("primitive"), "group": el("group"),
        "clone": el("clone") or el("master"), "cloned-group": el("clone/group") or el("master/group"),
        "promotable": el("master") or on("promotable"), "unique": on("globally-unique")
            or not has("globally-unique") and bool(pairs.get("clone-node-max", set()) - {"0", "1"}),
        "bundle": el("bundle"), "guest": has("remote-node"),
        "remote": any(p.get("provider") == "pacemaker" and p.get("type") == "remote"
                      for p in conf.iter("primitive")),
        "ticket": el("rsc_ticket"), "utilization": el("utilization"),
        "rules": el("rule"), "date-rules": el("date_expression"),
        "template": el("template"), "tags": el("tag"), "notify": on("notify"),
        "migration": on("allow-migrate"), "fencing": attr("primitive", "class", "stonith"),
        "fencing-topology": el("fencing-level"), "fencing-disabled":
            off("fencing-enabled") or off("stonith-enabled"),
        "unfencing": "unfencing" in pairs.get("provides", set()) | pairs.get("requires", set()),
        "colocation": el("rsc_colocation"), "order": el("rsc_order"), "location": el("rsc_location"),
        "resource-set": el("resource_set"), "rsc-pattern": attr("rsc_location", "rsc-pattern"),
        "resource-discovery": attr("rsc_location", "resource-discovery"),
        "node-attribute": attr("rsc_colocation", "node-attribute"),
        "influence": attr("rsc_colocation", "influence") or has("critical"),
        "serialize": attr("rsc_order", "kind", "Serialize"),
        "require-all": attr("rsc_order", "require-all") or attr("resource_set", "require-all")
            or has("clone-min"),
        "interleave": on("interleave"), "failcount": any(n.startswith("fail-count") for n in pairs),
        "migration-threshold": has("migration-threshold"), "failure-timeout": has("failure-timeout"),
        "on-fail": has("on-fail") or attr("op", "on-fail"), "target-role": has("target-role"),
        "unmanaged": off("is-managed"), "maintenance": on("maintenance") or on("maintenance-mode"),
        "standby": on("standby"), "orphan": orphan,
        "health": any("#health" in n for n in pairs) or has("node-health-strategy"),
        "stickiness": has("resource-stickiness"), "priority": has("priority"),
        "multiple-active": has("multiple-active"), "container-meta": has("container"),
        "asymmetric": off("symmetric-cluster"), "stop-all": on("stop-all-resources"),
        "no-quorum": root.get("have-quorum") in ("0", "false"),
        "quorum-policy": has("no-quorum-policy"), "shutdown-lock": on("shutdown-lock"),
        "shutdown": has("shutdown") or any(n.get("shutdown") not in (None, "0", "") for n in nodes),
        "unseen-node": len(list(conf.iter("node"))) > len(nodes),
        "pending-op": any(o.get("op-status") == "-1" or o.get("rc-code") == "193" for o in ops),
        "failed-op": any(o.get("rc-code") not in ("0", "7", "8", "193", "-1", None) for o in ops),
        "digest": any(o.get("op-digest") for o in ops), "rsc-defaults": el("rsc_defaults//nvpair"),
        "op-defaults": el("op_defaults//nvpair"), "execution-date": root.get("execution-date") is not None,
        "old-schema": not (root.get("validate-with") or "").startswith(("pacemaker-3", "pacemaker-4")),
    }
    return sorted(name for name, present in found.items() if present)


def members(root, *tags):
    """{clone or bundle id: [ids of the primitives in it]}"""
    return {c.get("id"): [p.get("id") for p in c.iter("primitive")]
            for tag in tags for c in root.find("configuration").iter(tag)}


def anonymous(case, root):
    """Primitives whose instance number means nothing: those in anonymous clones and bundles."""
    unique = {r["clone"] for block in ("current", "revised") for r in case[block]["resources"].values()
              if r.get("clone") and r.get("unique")}
    return sorted({p for owner, inside in members(root, "clone", "master", "bundle").items()
                   if owner not in unique for p in inside})


# --- the status blocks -----------------------------------------------------

NODE = re.compile(r"(Node|GuestNode|RemoteNode) (\S+): (.*?)(?: \(health is (RED|YELLOW)\))?$")
NODES = re.compile(r"(Online|OFFLINE|RemoteOnline|RemoteOFFLINE|GuestOnline): \[ (.*) \]$")
RSC = re.compile(r"(?P<name>\S+)(?: \((?P<ip>[^)]*)\))?\t\s*\((?P<agent>\S+)\):\t(?P<state>.*)$")
CLONE = re.compile(r"Clone Set: (\S+) \[(\S+)\](?: \((.*)\))?:$")
GROUP = re.compile(r"Resource Group: (\S+?)(?: \((.*)\))?:$")
BUNDLE = re.compile(r"Container bundle(?: set)?: (\S+) \[.*?\](?: \((?:unique|unmanaged|maintenance)\))*:$")
SET = re.compile(r"(Started|Promoted|Unpromoted|Stopped)(?: \((.*)\))?: \[ (.*) \]$")
NODE_STATE = {
    "UNCLEAN (online)": "unclean-online", "UNCLEAN (offline)": "unclean-offline",
    "UNCLEAN (pending)": "unclean-pending", "pending": "pending", "standby": "standby",
    "standby (on-fail)": "standby", "standby (with active resources)": "standby",
    "OFFLINE (standby)": "offline-standby", "maintenance": "maintenance",
    "OFFLINE (maintenance)": "offline-maintenance", "online": "online", "OFFLINE": "offline"}
PENDING = ("Starting", "Stopping", "Migrating", "Promoting", "Demoting")


def parse_state(text, promotable):
    """' FAILED Promoted n1 (blocked)', ' Started [ n1 n2 ]', ' Stopped (disabled)', ..."""
    out = {"role": None, "nodes": []}
    listed = re.search(r" \[ (.*) \]$", text)
    if listed:
        out["nodes"], text = listed.group(1).split(), text[:listed.start()]
    flags = [f for group in re.findall(r"\(([^)]*)\)", text) for f in group.split(", ")]
    for word in re.sub(r"\([^)]*\)", "", text).split():
        if word == "ORPHANED":
            out["orphan"] = True
        elif word == "FAILED":
            out["failed"] = True
        elif word in suite.ROLES + PENDING and out["role"] is None:
            out["role"] = word
        elif not out["nodes"]:
            out["nodes"] = [word]
        else:
            return None
    if out["role"] is None:     # a failed resource shows its role only when it is promoted
        if not out.get("failed"):
            return None
        active = "Unpromoted" if promotable else "Started"
        out["role"] = active if out["nodes"] else "Stopped"
    for flag in flags:
        key = flag.lower().split(":")[0].replace(" ", "-")
        if flag in ("disabled", "blocked", "unmanaged", "maintenance", "failure ignored", "LOCKED", "UNCLEAN"):
            out[key] = True
        elif flag == "Monitoring":
            out["pending"] = flag
        elif flag.lower() == "not installed":
            out["probe"] = flag
        else:
            return None
    return out


def parse_status(lines, inside, leftover):
    """lines: [(indent, text)]; a tree by indentation."""
    nodes, resources = {}, {}
    stack = []      # [(indent, what, record)]

    def put(key, record):
        if key in resources:
            leftover.append("twice: " + key)
        resources[key] = record

    for indent, text in lines:
        while stack and stack[-1][0] >= indent:
            stack.pop()
        owner = {what: record for _, what, record in stack}
        clone = owner.get("clone")
        if text in ("Node List:", "Full List of Resources:"):
            continue
        if m := NODES.match(text):
            for node in m.group(2).split():
                nodes[node] = {"state": "offline" if m.group(1).endswith("OFFLINE") else "online"}
        elif (m := NODE.match(text)) and m.group(3) in NODE_STATE:
            nodes[m.group(2)] = {"state": NODE_STATE[m.group(3)]}
            if m.group(4):
                nodes[m.group(2)]["health"] = m.group(4).lower()
        elif m := CLONE.match(text):
            flags = (m.group(3) or "").split(", ")
            record = {"clone": m.group(1), "members": inside.get(m.group(1)) or [m.group(2)],
                      "promotable": "promotable" in flags, "unique": "unique" in flags,
                      "flags": [f for f in flags if f not in ("", "promotable", "unique")],
                      "started": [], "promoted": [], "unpromoted": [], "stopped": [], "instances": []}
            put(m.group(1), record)
            stack.append((indent, "clone", record))
        elif m := GROUP.match(text):
            stack.append((indent, "group", m.group(1)))
        elif m := BUNDLE.match(text):
            stack.append((indent, "bundle", m.group(1)))
        elif clone and (m := SET.match(text)):
            clone[m.group(1).lower()] += m.group(3).split()
        elif (m := RSC.match(text)) and (state := parse_state(
                m.group("state"), clone and clone["promotable"])):
            record = {"id": m.group("name"), **state}
            if "group" in owner:
                record["group"] = owner["group"]
            if "bundle" in owner:
                record["bundle"] = owner["bundle"]
                put(record["bundle"] + "/" + record.pop("id"), record)
            elif clone and not clone["unique"]:
                clone["instances"].append(record)
            else:
                if clone:
                    record["clone"] = clone["clone"]
                put(record.pop("id"), record)
        else:
            leftover.append(text)
    return {"nodes": nodes, "resources": resources}


# --- the transition --------------------------------------------------------

FENCE = re.compile(r"Fence \((\w+)\) (\S+)(?: \(resource: (\S+)\))? '(.*)'$")
CHANGE = re.compile(r"([A-Z][\w-]+) +(\S+) +\( *(.*?) *\)(?:  (?:due to )?(.*))?$")
ROLE = "(%s)" % "|".join(suite.ROLES)
DETAIL = [re.compile("^" + pattern + "$") for pattern in (
    ROLE + r" (?P<from>\S+) -> " + ROLE + r" (?P<to>\S+)",
    ROLE + r" -> " + ROLE + r" (?P<at>\S+)",
    r"(?P<from>\S+) -> (?P<to>\S+) " + ROLE,
    r"(?P<from>\S+) -> (?P<to>\S+)",
    ROLE + r" (?P<at>\S+)",
    r"(?P<at>\S+)")]


def parse_change(text):
    if m := FENCE.match(text):
        row = {"action": "fence", "node": m.group(2), "method": m.group(1), "reason": m.group(4)}
        return {**row, "container": m.group(3)} if m.group(3) else row
    m = CHANGE.match(text)
    detail = m and next(filter(None, (p.match(m.group(3)) for p in DETAIL)), None)
    if not detail:
        return None
    reason, place = m.group(4), detail.groupdict()
    roles = [g for g in detail.groups() if g in suite.ROLES]
    row = {"action": m.group(1).lower(), "resource": m.group(2),
           "from": place.get("from") or place.get("at"), "to": place.get("to") or place.get("at"),
           "roles": {"from": roles[0], "to": roles[-1]} if roles else {},
           "reason": None, "blocked": bool(re.search(r"(^| \()blocked\)?$", reason or ""))}
    row["reason"] = re.sub(r"(^| \()blocked\)?$", "", reason or "") or None
    if row["action"] == "start" or row["roles"].get("from") == "Stopped":
        row["from"] = None
    if row["action"] == "stop":
        row["to"] = None
        row["roles"].pop("to", None)
    return row


EXECUTED = [
    ("resource", re.compile(r"Resource action: (?P<resource>\S+) +(?P<operation>[\w-]+)"
                            r"(?:=(?P<interval>\d+))? on (?P<node>\S+)$")),
    ("pseudo", re.compile(r"Pseudo action:   (?P<operation>\S+)(?: on (?P<node>\S+))?$")),
    ("cluster", re.compile(r"Cluster action:  (?P<operation>\S+)(?: for (?P<resource>\S+))? on (?P<node>\S+)$")),
    ("fence", re.compile(r"Fencing (?P<node>\S+) \((?P<operation>\w+)\)$"))]


def parse_executed(text):
    for kind, pattern in EXECUTED:
        if m := pattern.match(text):
            got = m.groupdict()
            return {"kind": kind, "resource": got.get("resource"), "operation": got["operation"],
                    "node": got.get("node"), "interval_ms": int(got.get("interval") or 0)}
    return None


HEAD = re.compile(r"(Current|Transition|Executing|Revised) (cluster|summary|cluster transition|status)+.*:$", re.I)
PREAMBLE = re.compile(r"Using the original execution date of: |Setting effective cluster time: "
                      r"|\d+ of \d+ resource instances DISABLED and \d+ BLOCKED"
                      r"|Schema validation of configuration is disabled"
                      r"| +\*\*\* Resource management is DISABLED \*\*\*$"
                      r"|  The cluster will not attempt to start, stop or recover services$")


def parse_summary(path, inside):
    blocks, leftover, block = {}, [], None
    for line in open(path, encoding="utf-8"):
        line = re.sub(r"^(Schema validation of .* release\))(?=Current)", "", line.rstrip("\n"))
        if m := HEAD.match(line):
            block = blocks.setdefault(m.group(1).lower(), [])
        elif m := re.match(r"( *)\* (.*?)$", line):
            block.append((len(m.group(1)), m.group(2)))
        elif line.strip() and not PREAMBLE.match(line):
            leftover.append(line)

    def rows(name, parse):
        out = []
        for _, text in blocks.get(name, ()):
            row = parse(text)
            out.append(row) if row else leftover.append(text)
        return out

    return {"summary": rows("transition", parse_change), "executed": rows("executing", parse_executed),
            "current": parse_status(blocks.get("current", ()), inside, leftover),
            "revised": parse_status(blocks.get("revised", ()), inside, leftover)}, leftover


def parse_graph(path):
    """Actions in the transition graph, each with the ids (and labels) of those it waits for."""
    out, root = [], ET.parse(path).getroot()
    for synapse in root.iter("synapse"):
        action = synapse.find("action_set")[0]
        meta = action.find("attributes").attrib
        key, operation, rsc = action.get("operation_key"), action.get("operation"), action.find("primitive")
        kind = {"rsc_op": "rsc", "pseudo_event": "pseudo"}.get(
            action.tag, "fence" if operation == "stonith" else "crm")
        if rsc is not None:
            resource = rsc.get("id")
        elif kind == "fence":
            resource, operation = None, meta.get("CRM_meta_stonith_action")
        else:
            m = re.match(r"(.*)_%s_\d+$" % re.escape(operation), key)
            resource = m.group(1) if m else None
        triggers = [t[0] for t in synapse.find("inputs")]
        record = {"id": action.get("id"), "kind": kind, "key": key, "resource": resource,
                  "operation": operation, "interval_ms": int(meta.get("CRM_meta_interval", 0)),
                  "node": action.get("on_node"),
                  "after": [t.get("operation_key") + ("@" + t.get("on_node") if t.get("on_node") else "")
                            for t in triggers],
                  "after_ids": [t.get("id") for t in triggers]}
        if operation == "notify":
            m = re.search(r"_((?:confirmed-)?(?:pre|post))_notify_(\w+)_0$", key)
            record["notify"] = "-".join(m.groups()) if m else None
        if synapse.get("priority"):
            record["priority"] = int(synapse.get("priority"))
        out.append(record)
    return out


# --- all of it -------------------------------------------------------------

def main():
    ap = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    ap.add_argument("--suite", required=True)
    ap.add_argument("--list", help="default: cts-scheduler.in beside the suite")
    ap.add_argument("--out", default=suite.EXPECTED)
    ap.add_argument("--xml", default=suite.XML)
    opts = ap.parse_args()
    listed = case_list(opts.list or os.path.join(opts.suite, os.pardir, "cts-scheduler.in"))
    os.makedirs(opts.out, exist_ok=True)
    os.makedirs(opts.xml, exist_ok=True)
    strange = 0
    for file in sorted(os.listdir(os.path.join(opts.suite, "xml"))):
        name, ext = os.path.splitext(file)
        if ext != ".xml":
            continue
        source = os.path.join(opts.suite, "xml", file)
        root = ET.parse(source).getroot()
        about = listed.get(name, {"description": None, "group": None, "at": None})
        date = root.get("execution-date")
        case = {"name": name, "description": about["description"], "group": about["group"],
                "listed": name in listed, "args": {"at": about["at"]} if about["at"] else {},
                "execution_date": date and datetime.fromtimestamp(
                    int(date), timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
                "features": features(root)}
        case["tier"] = suite.tier(case["features"])
        parsed, leftover = parse_summary(
            os.path.join(opts.suite, "summary", name + ".summary"), members(root, "clone", "master"))
        case.update(parsed)
        case["anonymous"] = anonymous(case, root)
        case["graph"] = parse_graph(os.path.join(opts.suite, "exp", name + ".exp"))
        if name not in STALE:
            strange += len(leftover)
            for line in leftover:
                print("%s: %r" % (name, line))
        shutil.copyfile(source, os.path.join(opts.xml, file))
        with open(os.path.join(opts.out, name + ".json"), "w", encoding="utf-8") as f:
            json.dump(case, f, separators=(",", ":"))
    print("%d cases, %d not in the suite's list, %d lines not understood"
          % (len(suite.names(opts.out)), len(set(suite.names(opts.out)) - set(listed)), strange))
    return 1 if strange else 0


if __name__ == "__main__":
    sys.exit(main())
