"""Paths, names and the small helpers that extract.py and score.py share."""
import json
import os
import re

HERE = os.path.dirname(os.path.abspath(__file__))
# The cases belong to Pacemaker, and stay outside the repository.
DATA = os.path.abspath(os.environ.get("PACELINE_CTS", os.path.join(HERE, "../../../shared/cts")))
XML = os.path.join(DATA, "xml")
EXPECTED = os.path.join(DATA, "expected")
ROLES = ("Stopped", "Started", "Unpromoted", "Promoted")


def load(name, directory=EXPECTED):
    with open(os.path.join(directory, name + ".json"), encoding="utf-8") as f:
        return json.load(f)


def names(directory=EXPECTED):
    return sorted(n[:-5] for n in os.listdir(directory) if n.endswith(".json"))


def tier(features):
    """3: bundles, remote or guest nodes; 2: tickets; 1: the rest."""
    if {"bundle", "remote", "guest"} & set(features):
        return 3
    return 2 if "ticket" in features else 1


def base(resource):
    """rsc:0 -> rsc"""
    return re.sub(r":\d+$", "", resource)
