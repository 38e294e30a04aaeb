#!/usr/bin/env python3
"""Hold a policy engine against the suite.

  score.py --cmd 'node main.js simulate --cib {xml} {at} --json'
  score.py --batch-cmd 'node main.js simulate --batch' --tier 1 --feature group --json out.json
  score.py --cmd ... --case group1 -v

Levels: L1 revised status, L2 summary, L3 actions executed, L4 order of the actions; besides,
S: L4 but more order than needed is allowed, N: states of the nodes after it, C: current status
(only where the engine reports it).
The engine answers in the format of `paceline simulate --json`. In batch mode it reads lines
{"cib": PATH, "at": TIME or null}, and answers each with one line.
"""
import argparse
import json
import os
import queue
import shlex
import subprocess
import sys
import threading
from collections import Counter

import suite

LEVELS = ("L1", "L2", "L3", "L4", "S", "N", "C")


# --- what is compared ------------------------------------------------------

def plain(resource, case):
    """Without the instance number where that means nothing."""
    if resource and suite.base(resource) in case["anonymous"]:
        return suite.base(resource)
    return resource


def level_groups(pairs, case, block):
    """An instance of a promotable group shows the highest role of its members where all are active."""
    for r in case[block]["resources"].values():
        if not r.get("promotable") or r["unique"] or len(r["members"]) < 2:
            continue
        keys = [(r["clone"], m) for m in r["members"]]
        for node in {n for k in keys for _, n in pairs.get(k, ())}:
            roles = [[role for role, n in pairs.get(k, ()) if n == node] for k in keys]
            if all(len(x) == 1 and x[0] in suite.ROLES for x in roles):
                top = max((x[0] for x in roles), key=suite.ROLES.index)
                for k in keys:
                    pairs[k] = Counter((top if n == node else role, n) for role, n in pairs[k].elements())


def possible(resource):
    """The roles a line of the status may stand for: FAILED hides all but Promoted; () is any."""
    if resource["role"] not in suite.ROLES:
        return ()
    hidden = resource.get("failed") and resource["role"] != "Promoted"
    return suite.ROLES[:3] if hidden else (resource["role"],)


def expected_status(case, block):
    """{resource: (roles, nodes)}; for members of anonymous clones {(clone, member): {(role, node): count}}"""
    single, pairs = {}, {}
    for key, r in case[block]["resources"].items():
        if "members" not in r:
            if not r.get("orphan"):
                single[key] = possible(r), set() if r["role"] == "Stopped" else set(r["nodes"])
        elif not r["unique"]:
            for member in r["members"]:
                pairs[r["clone"], member] = Counter(
                    (role, n) for role in suite.ROLES[1:] for n in r[role.lower()])
            for i in r["instances"]:
                if not i.get("orphan") and i["role"] != "Stopped":
                    pairs.setdefault((r["clone"], suite.base(i["id"])), Counter()).update(
                        (i["role"], n) for n in i["nodes"])
    level_groups(pairs, case, block)
    return single, pairs


def actual_status(status, case, block):
    single, pairs = {}, {}
    for r in status["resources"]:
        role, nodes = r["role"], set(r.get("nodes") or ())
        if r.get("orphan"):
            continue
        if r.get("bundle"):
            single[r["bundle"] + "/" + r["id"]] = (role, set() if role == "Stopped" else nodes)
        elif r.get("clone") and suite.base(r["id"]) in case["anonymous"]:
            found = pairs.setdefault((r["clone"], suite.base(r["id"])), Counter())
            if role != "Stopped":
                found.update((role, n) for n in nodes)
        else:
            single[r["id"]] = (role, set() if role == "Stopped" else nodes)
    level_groups(pairs, case, block)
    return single, pairs


def compare_status(case, actual, block):
    diffs = []
    status = actual[block]
    want, want_pairs = expected_status(case, block)
    got, got_pairs = actual_status(status, case, block)
    # An instance left on a node that is down (and known to be) is not shown
    down = {n for n, f in status["nodes"].items() if node_state(f).startswith("offline")}
    for key, (roles, nodes) in want.items():
        role, found = got.get(key, ("Stopped", set()))
        if roles and role not in roles or found != nodes and (found or len(roles) == 1):
            diffs.append("%s: want %s %s, got %s %s" % (
                key, "|".join(roles) or "any role", sorted(nodes), role, sorted(found)))
    for key, pairs in want_pairs.items():
        found = got_pairs.get(key, Counter())
        vague = {n for role, n in pairs if role not in suite.ROLES}     # Starting n1
        missing = [p for p in (pairs - found).elements() if p[1] not in vague]
        extra = [p for p in (found - pairs).elements() if p[1] not in vague | down]
        if missing or extra:
            diffs.append("%s in %s: missing %s, extra %s" % (key[1], key[0], sorted(missing), sorted(extra)))
    return diffs


def node_state(flags):
    if flags.get("unclean"):
        return "unclean-" + ("online" if flags.get("online") else "pending" if flags.get("pending") else "offline")
    if flags.get("pending"):
        return "pending"
    down = "" if flags.get("online") else "offline-"
    for state in ("standby", "maintenance"):
        if flags.get(state):
            return down + state
    return "offline" if down else "online"


def compare_nodes(case, actual, block="revised"):
    states = {n: node_state(f) for n, f in actual[block]["nodes"].items()}
    return ["node %s: want %s, got %s" % (n, s["state"], states.get(n))
            for n, s in case[block]["nodes"].items() if states.get(n) != s["state"]]


def compare_summary(case, actual):
    def where(row):
        action, node = row["action"], row.get("node")
        if action == "fence":
            return action, node, row.get("method"), None
        return (action, plain(row["resource"], case),
                None if action == "start" else row.get("from") or node,
                None if action == "stop" else row.get("to") or node)

    def line(place, roles):
        if place[0] == "fence":
            return "fence %s (%s)" % place[1:3]
        return "%s %s: %s -> %s %s" % (*place, " -> ".join(map(str, roles.values())))

    left = []
    for row in actual["summary"]:
        place, roles = where(row), {k: row.get(k + "Role") or row.get("role") for k in ("from", "to")}
        if roles["from"] == "Stopped":      # promoting at once what is being started: from no node
            place = place[:2] + (None,) + place[3:]
        left.append((place, roles))
    missing = []
    for row in case["summary"]:     # the suite prints roles only where they matter
        place, roles = where(row), row.get("roles") or {}
        match = next((x for x in left if x[0] == place and all(x[1][k] == r for k, r in roles.items())), None)
        left.remove(match) if match else missing.append(line(place, roles))
    return ["missing " + x for x in missing] + ["extra   " + line(*x) for x in left]


KINDS = {"rsc": "resource", "crm": "cluster"}


def label(action, case, notify=False):
    """What an action is, the same for an expected and an actual one; None for a pseudo action."""
    kind = KINDS.get(action["kind"], action["kind"])
    if kind == "pseudo":
        return None
    operation = action["operation"]
    if notify and operation == "notify":
        operation = "%s-notify" % action.get("notify")
    return (kind, plain(action.get("resource"), case) or "", operation, action.get("node") or "",
            int(action.get("interval_ms", action.get("intervalMs")) or 0))


def show(x):
    return "%s %s %s on %s%s" % (*x[:4], "/%d" % x[4] if x[4] else "")


def multiset(want, got, text):
    return ["%s %s%s" % (word, text(k), " x%d" % n if n > 1 else "")
            for word, side in (("missing", want - got), ("extra  ", got - want))
            for k, n in sorted(side.items())]


def compare_actions(case, actual):
    def count(actions):
        return Counter(x for x in (label(a, case) for a in actions) if x)
    return multiset(count(case["executed"]), count(actual["actions"]), show)


def order(actions, after, case, notify):
    """{(label, label of an action that must come after it): count} over the real actions."""
    ids = {str(a["id"]): i for i, a in enumerate(actions)}
    inputs = [[ids[str(b)] for b in a.get(after) or () if str(b) in ids] for a in actions]
    before, waiting = [0] * len(actions), [len(set(b)) for b in inputs]
    outputs = [[] for _ in actions]
    for i, b in enumerate(inputs):
        for j in set(b):
            outputs[j].append(i)
    ready = [i for i, n in enumerate(waiting) if not n]
    for i in ready:
        for j in outputs[i]:
            before[j] |= before[i] | 1 << i
            waiting[j] -= 1
            if not waiting[j]:
                ready.append(j)
    if len(ready) < len(actions):
        raise ValueError("the order of the actions has a loop (%d of them)" % (len(actions) - len(ready)))
    labels = [label(a, case, notify) for a in actions]
    real = [i for i, x in enumerate(labels) if x]
    return Counter((labels[j], labels[i]) for i in real for j in real if before[i] >> j & 1)


def compare_order(case, actual):
    actions = actual["actions"]
    notify = all(a.get("notify") for a in actions if a["operation"] == "notify")
    try:
        got = order(actions, "after", case, notify)
    except ValueError as e:
        return [str(e)]
    want = order(case["graph"], "after_ids", case, notify)
    differ = compare_actions(case, actual)
    if differ:      # then it is the order of what both have that is worth reading
        both = {label(a, case, notify) for a in actions} & {label(a, case, notify) for a in case["graph"]}
        want, got = (Counter({p: n for p, n in side.items() if set(p) <= both}) for side in (want, got))
    return multiset(want, got, lambda pair: "%s  <  %s" % tuple(map(show, pair))) + (
        ["the actions themselves differ (see L3)"] if differ else [])


def compare(case, actual):
    """{level: [differences]}; a level is None where the engine does not report it."""
    if "error" in actual:
        return {level: ["error: %s" % actual["error"]] for level in LEVELS} | {"C": None}
    out = {}
    for level, check in (("L1", lambda: compare_status(case, actual, "revised")),
                         ("L2", lambda: compare_summary(case, actual)),
                         ("L3", lambda: compare_actions(case, actual)),
                         ("L4", lambda: compare_order(case, actual)),
                         ("N", lambda: compare_nodes(case, actual)),
                         ("C", lambda: compare_status(case, actual, "current") +
                             compare_nodes(case, actual, "current") if "current" in actual else None)):
        try:
            out[level] = check()
        except (KeyError, TypeError, ValueError, AttributeError) as e:
            out[level] = ["error: breaks the contract: %r" % e]
    out["S"] = [d for d in out["L4"] if not d.startswith("extra")]
    return out


# --- running the engine ----------------------------------------------------

class Once:
    """One process per case."""
    def __init__(self, template, timeout):
        self.words, self.timeout = shlex.split(template), timeout

    def __call__(self, xml, at):
        argv = []
        for word in self.words:
            argv += (["--at", at] if at else []) if word == "{at}" else [word.replace("{xml}", xml)]
        try:
            done = subprocess.run(argv, capture_output=True, text=True, timeout=self.timeout, check=False)
        except subprocess.TimeoutExpired:
            return {"error": "timeout"}
        try:
            return json.loads(done.stdout)
        except ValueError:
            last = (done.stderr.strip() or done.stdout.strip() or "no output").splitlines()[-1]
            return {"error": "exit %d: %s" % (done.returncode, last[:200])}

    def close(self):
        pass


class Batch:
    """One process for many cases: a JSON line in, a JSON line out; restarted when it fails."""
    def __init__(self, command, timeout):
        self.argv, self.timeout, self.process = shlex.split(command), timeout, None

    def __call__(self, xml, at):
        if not self.process:
            self.process = subprocess.Popen(self.argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        timer = threading.Timer(self.timeout, self.process.kill)
        timer.start()
        line = ""
        try:
            self.process.stdin.write(json.dumps({"cib": xml, "at": at}) + "\n")
            self.process.stdin.flush()
            line = self.process.stdout.readline()
            return json.loads(line)
        except (ValueError, OSError):
            late = not timer.is_alive()
            self.close()
            return {"error": "timeout" if late else "bad answer: %r" % line[:200]}
        finally:
            timer.cancel()

    def close(self):
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None


def run_all(cases, make, jobs, xml_dir):
    todo, results = queue.Queue(), {}
    for case in cases:
        todo.put(case)

    def worker():
        engine = make()
        while True:
            try:
                case = todo.get_nowait()
            except queue.Empty:
                break
            xml = os.path.join(xml_dir, case["name"] + ".xml")
            results[case["name"]] = compare(case, engine(xml, case["args"].get("at")))
        engine.close()

    threads = [threading.Thread(target=worker) for _ in range(jobs)]
    for t in threads:
        t.start()
    for t in threads:
        t.join()
    return results


# --- the report ------------------------------------------------------------

def chosen(opts):
    """Names of the cases asked for: those named, else all that lie here."""
    return opts.case or suite.names(opts.expected)


def table(cases, results):
    def line(title, members):
        cells = []
        for level in LEVELS:
            told = [results[n][level] for n in members if results[n][level] is not None]
            cells.append("%9s" % ("%d/%d" % (sum(not d for d in told), len(told)) if told else "-"))
        perfect = sum(not any(results[n][x] for x in ("L1", "L2", "L3", "L4")) for n in members)
        print("%-20s%s %9s" % (title, "".join(cells), "%d/%d" % (perfect, len(members))))

    print(" " * 20 + "".join("%9s" % x for x in LEVELS) + "    L1-L4")
    line("all", [c["name"] for c in cases])
    for t in (1, 2, 3):
        members = [c["name"] for c in cases if c["tier"] == t]
        if members:
            line("tier %d" % t, members)
    for feature in sorted({f for c in cases for f in c["features"]}):
        line(feature, [c["name"] for c in cases if feature in c["features"]])


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    how = ap.add_mutually_exclusive_group(required=True)
    how.add_argument("--cmd", help="command per case; {xml} is the CIB, {at} '--at TIME' or nothing")
    how.add_argument("--batch-cmd", help="command fed one JSON line per case")
    ap.add_argument("--tier", type=int, action="append")
    ap.add_argument("--feature", action="append", help="only cases with (all of) these")
    ap.add_argument("--case", action="append")
    ap.add_argument("--jobs", type=int, default=2)
    ap.add_argument("--timeout", type=float, default=10)
    ap.add_argument("--json", help="write every difference there")
    ap.add_argument("--require", choices=LEVELS[:4], help="fail unless every case passes this level")
    ap.add_argument("--expected", default=suite.EXPECTED)
    ap.add_argument("--xml", default=suite.XML)
    ap.add_argument("-v", "--verbose", action="store_true", help="print the differences")
    ap.add_argument("--lines", type=int, default=40, help="at most so many per case and level")
    opts = ap.parse_args()

    cases = [suite.load(n, opts.expected) for n in chosen(opts)]
    cases = [c for c in cases if opts.case or c["listed"]
             and (not opts.tier or c["tier"] in opts.tier)
             and set(opts.feature or ()) <= set(c["features"])]
    if not cases:
        ap.error("no such case")
    make = (lambda: Once(opts.cmd, opts.timeout)) if opts.cmd else (lambda: Batch(opts.batch_cmd, opts.timeout))
    results = run_all(cases, make, opts.jobs, opts.xml)

    for case in cases:
        diffs = results[case["name"]]
        wrong = [x for x in LEVELS if diffs[x]]
        errors = sorted({d for level in wrong for d in diffs[level] if d.startswith("error: ")})
        if wrong:
            print("%-40s %s" % (case["name"], " ".join(wrong + errors)))
        for level in wrong if opts.verbose else ():
            lines = [] if level == "S" else [d for d in diffs[level] if d not in errors]
            for diff in lines[:opts.lines]:
                print("    %s %s" % (level, diff))
            if len(lines) > opts.lines:
                print("    %s ... and %d more" % (level, len(lines) - opts.lines))
    if not opts.case:
        table(cases, results)
    if opts.json:
        with open(opts.json, "w", encoding="utf-8") as f:
            json.dump(results, f, indent=1, sort_keys=True)
    return 1 if opts.require and any(r[opts.require] for r in results.values()) else 0


if __name__ == "__main__":
    sys.exit(main())
