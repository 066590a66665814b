#!/usr/bin/env python3
"""Runs PostgreSQL's own test files on AerolithDB and on PostgreSQL, and compares each result. See README.md."""
import argparse
import difflib
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
import psql_script

ISOLATION_TESTER = "/usr/lib/postgresql/15/lib/pgxs/src/test/isolation/isolationtester"
ENVIRONMENT = {"PGTZ": "America/Los_Angeles", "PGDATESTYLE": "Postgres, MDY", "PGAPPNAME": "pg_regress",
               "PGOPTIONS": "-c intervalstyle=postgres_verbose -c statement_timeout=60s", "PGCLIENTENCODING": "UTF8",
               "PG_LIBDIR": "/nonexistent", "PG_DLSUFFIX": ".so"}
RUN_FILES = """createdb regression && export PGDATABASE=regression || exit
for name in $NAMES; do
    [ -t 2 ] && printf '%s\\033[K\\r' "$name" >&2
    $CLIENT <"$FOLDER/$name.in" >"$FOLDER/$name.out" 2>&1
    # The locks of a prepared transaction that a file left behind would block later files.
    psql -XAtc "SELECT format('ROLLBACK PREPARED %L;', gid) FROM pg_prepared_xacts" | psql -Xq
done
psql -Xqc ''"""


def read(path):
    return path.read_text(errors="surrogateescape")


class SqlSuite:
    """A folder with psql scripts in sql/. The unit of comparison is a statement."""
    client = "timeout 300 psql -Xq -v HIDE_TABLEAM=on -v HIDE_TOAST_COMPRESSION=on"

    def __init__(self, folder, strict):
        self.folder, self.strict = folder, strict
        self.setup = [path.stem for path in folder.glob("sql/test_setup.sql")]

    def statements(self, name):
        return psql_script.split_statements(read(self.folder / "sql" / f"{name}.sql"))

    def input(self, name):
        return psql_script.with_markers(self.statements(name))

    def results(self, name, expected, actual):
        """Yields each compared statement with the expected and the actual lines."""
        statements, actual = self.statements(name), psql_script.split_output(actual)
        for number, output in psql_script.split_output(expected).items():
            statement = psql_script.without_comments(statements[number])
            if "QUERY PLAN" not in output and "/nonexistent" not in output:
                yield statement, *(psql_script.comparable(statement, text, self.strict)
                                   for text in (output, actual.get(number, "(not reached)")))


class IsolationSuite:
    """A folder with specifications for isolationtester in specs/. The unit of comparison is a permutation."""
    client = f"timeout 40 {ISOLATION_TESTER} dbname=regression"
    setup = []

    def __init__(self, folder):
        self.folder = folder

    def input(self, name):
        return read(self.folder / "specs" / f"{name}.spec")

    def results(self, _, expected, actual):
        expected, actual = (output.split("starting permutation: ")[1:] for output in (expected, actual))
        for output, other in zip(expected, actual + ["(not reached)"] * len(expected)):
            yield output.splitlines()[0], output.strip().splitlines(), other.strip().splitlines()


def scheduled_names(folder):
    """Returns the names of a suite's files in the order in which PostgreSQL runs them."""
    for schedule in folder.glob("*_schedule"):
        return " ".join(re.findall(r"^test: (.*)", read(schedule), re.M)).split()
    listed = re.search(r"^REGRESS\s*=(.*)", read(folder / "Makefile").replace("\\\n", " "), re.M).group(1).split()
    return [name for name in listed if (folder / "sql" / f"{name}.sql").exists()]


def run(suite, names, server, options, folder):
    """Runs the files in one new database, and writes NAME.out to `folder`. Returns False if the server ended."""
    folder.mkdir(parents=True, exist_ok=True)
    for name in names:
        (folder / f"{name}.in").write_text(suite.input(name), errors="surrogateescape")
    with tempfile.TemporaryDirectory() as scratch:
        # The server reads and writes files here, and PostgreSQL does so as another user.
        os.chmod(scratch, 0o755)
        os.mkdir(f"{scratch}/results")
        os.chmod(f"{scratch}/results", 0o777)
        if (suite.folder / "data").exists():
            shutil.copytree(suite.folder / "data", f"{scratch}/data")
        variables = {"PG_ABS_SRCDIR": scratch, "PG_ABS_BUILDDIR": scratch, "NAMES": " ".join(names),
                     "CLIENT": suite.client, "FOLDER": str(folder)}
        command = [options.build / "tests/harness/with_server", "--server", server, "--binary",
                   options.build / "aerolith", "--", "sh", "-c", RUN_FILES]
        return subprocess.run(command, cwd=scratch, env=os.environ | ENVIRONMENT | variables).returncode == 0


def reference_outputs(suite, names, options):
    """Returns a folder with PostgreSQL's outputs, which is reused as long as the inputs stay the same."""
    inputs = repr([os.environ["PG_BIN"], ENVIRONMENT, suite.client] + [suite.input(name) for name in names])
    folder = options.build / "regress/reference" / hashlib.sha256(inputs.encode()).hexdigest()[:16]
    if not (folder / "complete").exists():
        if not run(suite, names, "postgres", options, folder):
            sys.exit(f"PostgreSQL did not complete the suite; see {folder}")
        (folder / "complete").touch()
    return folder


def compare(suite, name, reference, folder):
    """Writes the differences to NAME.diff in `folder`. Returns the numbers of equal and of compared results."""
    results = list(suite.results(name, read(reference / f"{name}.out"), read(folder / f"{name}.out")))
    different = [result for result in results if result[1] != result[2]]
    with open(folder / f"{name}.diff", "w", errors="surrogateescape") as report:
        for statement, expected, actual in different:
            lines = [line for line in difflib.unified_diff(expected, actual, n=0) if not line.startswith("@@")][2:]
            shown = [line[:200] for sign in "-+" for line in [line for line in lines if line[0] == sign][:8]]
            print(f"=== {statement[:600]}", *shown, sep="\n", file=report)
    return len(results) - len(different), len(results)


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda path: Path(path).resolve(), help="the build folder")
    parser.add_argument("suite", type=Path, help="a folder of PostgreSQL's source, such as src/test/regress")
    parser.add_argument("names", nargs="*", help="the files to run; the default is all that are not excluded")
    parser.add_argument("--server", default="aerolith", help="aerolith, cluster (three nodes), six or postgres")
    parser.add_argument("--strict", action="store_true", help="also compare the positions and contexts of errors")
    return parser.parse_intermixed_args()


def main():
    options = parse_options()
    is_isolation = (options.suite / "isolation_schedule").exists()
    suite = IsolationSuite(options.suite) if is_isolation else SqlSuite(options.suite, options.strict)
    excluded = re.sub("#.*", "", read(Path(__file__).with_name("excluded.txt"))).split()
    names = options.names or [name for name in scheduled_names(options.suite) if name not in excluded]
    with_setup = list(dict.fromkeys(suite.setup + names))
    reference = reference_outputs(suite, with_setup, options)
    folder = options.build / "regress" / options.suite.name
    survived = run(suite, with_setup, options.server, options, folder)
    counts = {name: compare(suite, name, reference, folder) for name in names}
    for name, (equal, compared) in counts.items():
        if equal < compared:
            print(f"{name:32} {compared - equal:4} of {compared:4} differ")
    equal, compared = map(sum, zip(*counts.values()))
    print(f"{equal} of {compared} results are equal ({equal / max(compared, 1):.1%}); see {folder}/*.diff")
    if not survived:
        sys.exit("the server ended during the suite")


if __name__ == "__main__":
    main()
