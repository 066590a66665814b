#!/usr/bin/env python3
"""regress.py SOURCE OUTPUT [NAME...]: runs PostGIS's core regression files on both servers. See README.md."""
import difflib
import os
import re
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parent.parent / "regress"))
import psql_script

# Data that other files include; tests of timing; and functions that CREATE EXTENSION does not install.
EXCLUDED = re.compile(r"regress_lots_of_.*|interrupt.*|legacy")
SETUP = "\\set VERBOSITY sqlstate\nSET client_min_messages = error;\nSET statement_timeout = '60s';\n"


def psql(server, *arguments, script=None):
    return subprocess.run(["psql", "-XqAt", "-d", server, *arguments], input=script, text=True, errors="replace",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=script is None).stdout


def outputs(server, source, statements):
    """Runs the statements in a new database, and returns their outputs by their numbers."""
    psql(server, "-c", "DROP DATABASE IF EXISTS regress", "-c", "CREATE DATABASE regress TEMPLATE with_postgis")
    return psql(f"{server} dbname=regress", "-v", f"regdir={source.parent}", "-v", "schema=public.",
                script=SETUP + psql_script.with_markers(statements))


def main():
    source, folder = Path(sys.argv[1]), Path(sys.argv[2])
    folder.mkdir(parents=True, exist_ok=True)
    oracle, server = os.environ["ORACLE"], "dbname=postgres"
    for each in (oracle, server):
        psql(each, "-c", "DROP DATABASE IF EXISTS with_postgis", "-c", "CREATE DATABASE with_postgis")
        psql(f"{each} dbname=with_postgis", "-c", "CREATE EXTENSION postgis")
    equal = compared = 0
    for name in sys.argv[3:] or sorted(path.stem for path in source.glob("*.sql") if not EXCLUDED.fullmatch(path.stem)):
        statements = psql_script.split_statements((source / f"{name}.sql").read_text(errors="replace") + "\n")
        reference = folder / f"{name}.expected"
        if not reference.exists():
            reference.write_text(outputs(oracle, source, statements))
        expected, actual = map(psql_script.split_output, (reference.read_text(), outputs(server, source, statements)))
        different = [number for number in expected if expected[number] != actual.get(number)]
        with open(folder / f"{name}.diff", "w") as report:
            for number in different:
                lines = difflib.unified_diff(expected[number].splitlines(), actual.get(number, "(not reached)").splitlines(), n=0)
                shown = [line[:300] for line in list(lines)[2:] if line[0] != "@"]
                print(f"=== {psql_script.without_comments(statements[number])[:600]}", *shown[:12], sep="\n", file=report)
        if different:
            print(f"{name:32} {len(different):4} of {len(expected):4} differ", flush=True)
        equal, compared = equal + len(expected) - len(different), compared + len(expected)
    print(f"{equal} of {compared} results are equal ({equal / compared:.1%}); see {folder}/*.diff")


main()
