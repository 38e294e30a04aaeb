"""Reads a JSON Schema and a list of documents from standard input, and prints the errors of each document."""
import json
import sys

from jsonschema import Draft7Validator

schema, documents = json.load(sys.stdin)
Draft7Validator.check_schema(schema)
validator = Draft7Validator(schema)
json.dump([[f"{e.json_path}: {e.message}" for e in validator.iter_errors(each)] for each in documents], sys.stdout)
