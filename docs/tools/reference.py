"""Generates the reference pages from a server binary: its catalog, its /metrics endpoint and its --help texts."""
import contextlib
import csv
import io
import itertools
import logging
import os
import re
import socket
import subprocess
import tempfile
import time
import tomllib
import urllib.request
from pathlib import Path

log = logging.getLogger("mkdocs.reference")
TIMEOUT_SECONDS = 300
CONTEXTS = {
    "internal": "read-only",
    "postmaster": "restart",
    "sighup": "reload",
    "backend": "connection",
    "superuser-backend": "connection, superuser",
    "superuser": "session, superuser",
    "user": "session",
}


def output_of(*command):
    """Returns a command's standard output. The caller's psql settings and home directory do not influence it."""
    environment = {"PATH": os.environ["PATH"], "HOME": "~"}
    environment.update({name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")})
    result = subprocess.run(command, capture_output=True, encoding="utf-8", env=environment)
    if result.returncode != 0:
        raise OSError(f"{' '.join(command[:3])} failed: {result.stderr}")
    return result.stdout


def free_ports(count):
    """Returns unused loopback ports; inside a test suite, from the range that tests/harness/isolate.sh reserved."""
    if "AEROLITH_TEST_PORT" in os.environ:
        return [int(os.environ["AEROLITH_TEST_PORT"]) + offset for offset in range(count)]
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


class Cluster:
    """A temporary cluster of two nodes with scheduled backups, because some metrics exist only in such a cluster."""

    def __init__(self, binary, stack):
        """Starts the nodes. The contextlib.ExitStack `stack` stops them and deletes their data."""
        self.directory = stack.enter_context(tempfile.TemporaryDirectory())
        self.port, self.http_port, peer_port, second_port, second_peer_port = free_ports(5)
        first, second, peer = f"{self.directory}/1", f"{self.directory}/2", f"127.0.0.1:{peer_port}"
        output_of(binary, "cluster", "init", "--data-dir", first, "--cluster", "manual", "--listen", peer)
        output_of(binary, "cluster", "join", "--data-dir", second, "--ca", f"{self.directory}/manual-ca", "--node", "2",
                  "--listen", f"127.0.0.1:{second_peer_port}", "--peer", f"1={peer}")
        self.log = Path(self.directory, "log")
        log_file = stack.enter_context(self.log.open("a"))
        self.nodes = []
        for data, port, http_port in (first, self.port, self.http_port), (second, second_port, 0):
            node = subprocess.Popen(
                [binary, "start", "--data-dir", data, "--socket-dir", self.directory, "--port", str(port),
                 "--http-port", str(http_port), "-c", f"aerolith.backup_to=file://{self.directory}/backups",
                 "-c", "aerolith.archive_interval=100ms"], stdout=log_file, stderr=log_file)
            stack.enter_context(node)
            stack.callback(node.kill)
            self.nodes.append(node)

    def rows(self, query):
        """Returns the rows of a query as lists of strings; NULL is the empty string."""
        text = output_of("psql", "-Xt", "--csv", "-h", self.directory, "-p", str(self.port), "-U", "postgres",
                         "-c", query, "postgres")
        return list(csv.reader(io.StringIO(text)))

    def complete_metrics(self):
        """Returns the text of /metrics once it includes the metrics of peers, backups and the archive."""
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while time.monotonic() < deadline and all(node.poll() is None for node in self.nodes):
            with contextlib.suppress(OSError):
                text = direct.open(f"http://127.0.0.1:{self.http_port}/metrics").read().decode()
                if all(name in text for name in ("aerolith_peer_", "aerolith_backup_age", "aerolith_archive_age")):
                    self.rows("SELECT 1")
                    return text
            time.sleep(0.1)
        raise OSError(f"the temporary cluster did not report all of its metrics:\n{self.log.read_text()}")


def code(text):
    return f"`{text}`" if text else ""


def prose(text):
    """Escapes the characters of plain text that Markdown would interpret."""
    return re.sub(r"([*|\[\]\\])", r"\\\1", text).replace("<", "&lt;")


def table(header, rows):
    return "\n".join("| " + " | ".join(row) + " |" for row in [header, ["---"] * len(header), *rows])


def grouped(rows):
    """Yields each run of rows with the same first column as (that column, the remaining columns of each row)."""
    for key, group in itertools.groupby(rows, lambda row: row[0]):
        yield key, [row[1:] for row in group]


def functions(cluster, descriptions):
    rows = cluster.rows("""
        SELECT CASE WHEN pronamespace = 'aerolith'::regnamespace THEN 'aerolith' ELSE prokind::text END,
               proname, pg_get_function_arguments(oid), pg_get_function_result(oid)
        FROM pg_proc WHERE pronamespace IN ('aerolith'::regnamespace, 'pg_catalog'::regnamespace) ORDER BY 1, 2, 3""")
    kinds = dict(grouped(rows))
    for name in descriptions.keys() - {row[0] for row in kinds["aerolith"]}:
        log.warning("docs/tools/descriptions.toml describes the function aerolith.%s, which does not exist", name)
    yield "# Functions"
    yield "## Administrative functions"
    yield ("These functions are in the schema `aerolith`. The view `aerolith.access_rules` shows which roles may call "
           "them. The schema's other functions implement SQL syntax and extensions, and are internal.")
    yield table(["function", "returns", "description"],
                [[code(f"aerolith.{name}({arguments})"), result, descriptions[name]]
                 for name, arguments, result in kinds["aerolith"] if name in descriptions])

    def signatures(rows):
        return table(["function", "returns"], [[code(f"{name}({given})"), result] for name, given, result in rows])

    yield "## Aggregate functions"
    yield ("This section and the following ones list the signatures in `pg_catalog`. A function that PostgreSQL also "
           "has follows PostgreSQL's documentation, except as noted in the [feature status](../feature-status.md).")
    yield signatures(kinds["a"])
    yield "## Window functions"
    yield signatures(kinds["w"])
    yield "## Scalar and set-returning functions"
    for initial, group in itertools.groupby(sorted(kinds["f"], key=lambda row: row[0].lower()),
                                            lambda row: row[0][0].upper()):
        yield f"### {initial}"
        yield signatures(group)


def settings(cluster):
    rows = cluster.rows("""
        SELECT CASE category WHEN 'Customized Options' THEN 'AerolithDB and extensions'
                             ELSE split_part(category, ' / ', 1) END,
               name, boot_val, unit, context, short_desc, array_to_string(enumvals, ', ')
        FROM pg_settings ORDER BY category <> 'Customized Options', 1, lower(name)""")
    yield "# Settings"
    yield ("The last column shows when a change takes effect: in the *session* (`SET`), at the next *connection*, "
           "after a *reload* of the configuration, or after a *restart*. See [how to change a setting]"
           "(../operations/settings.md).")
    yield ("All settings of PostgreSQL 15 are recognized, but those without a counterpart in AerolithDB have no "
           "effect; see the [feature status](../feature-status.md).")
    for category, group in grouped(rows):
        yield f"## {category}"
        yield table(["setting", "description", "default", "unit", "change"],
                    [[code(name), prose(text + (f" Values: {values}." if values else "")), code(default), unit,
                      CONTEXTS[context]] for name, default, unit, context, text, values in group])


def views(cluster, descriptions):
    columns = dict(grouped(cluster.rows("""
        SELECT substr(relname, 10), attname, format_type(atttypid, atttypmod)
        FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
        WHERE relnamespace = 'pg_catalog'::regnamespace AND relname ^@ 'aerolith_' AND attnum > 0
        ORDER BY relname, attnum""")))
    for name in columns.keys() ^ descriptions.keys():
        log.warning("the view aerolith.%s is in only one of the server and docs/tools/descriptions.toml", name)
    yield "# System views"
    yield "The views in the schema `aerolith` complement PostgreSQL's `pg_catalog` and `information_schema`."
    yield "The catalog lists `aerolith.jobs` as `pg_catalog.aerolith_jobs`, and so on. Both names work."
    for name, rows in columns.items():
        yield f"## aerolith.{name}"
        yield descriptions.get(name, "")
        yield table(["column", "type"], [[code(column), type_name] for column, type_name in rows])


def metrics(text):
    types = dict(re.findall(r"^# TYPE (\S+) (\S+)", text, re.M))
    labels = dict(re.findall(r"^(\w+)\{(\w+)=", text, re.M))
    yield "# Metrics"
    yield ("Each node serves these metrics in the Prometheus text format at `/metrics` on its HTTP port. Metrics of "
           "Raft groups and peers exist only in a cluster, and the ages of the backup and the archive only "
           "after a backup. See [monitoring](../operations/monitoring.md).")
    yield table(["metric", "type", "label", "description"],
                [[code(name), types[name], code(labels.get(name)), prose(help_text)]
                 for name, help_text in re.findall(r"^# HELP (\S+) (.*)", text, re.M)])


def command_line(binary, *command):
    text = output_of(binary, *command, "--help")
    yield f"## aerolith {' '.join(command)}" if command else "# Command line"
    yield f"```text\n{text.strip()}\n```"
    subcommands = "\n".join(re.findall(r"^Commands.*:\n((?:  .*\n)+)", text, re.M))
    for name in re.findall(r"^  (\S+)", subcommands, re.M):
        yield from command_line(binary, *command, name)


def pages(binary):
    """Returns the Markdown text of each page by its file name. Raises OSError if the server cannot be queried."""
    descriptions = tomllib.loads(Path(__file__).with_name("descriptions.toml").read_text(encoding="utf-8"))
    footer = f"*Generated from {output_of(binary, 'version').strip()}.*\n"
    with contextlib.ExitStack() as stack:
        cluster = Cluster(binary, stack)
        paragraphs = {
            "metrics.md": metrics(cluster.complete_metrics()),
            "functions.md": functions(cluster, descriptions["functions"]),
            "settings.md": settings(cluster),
            "views.md": views(cluster, descriptions["views"]),
            "command-line.md": command_line(binary),
        }
        return {name: "\n\n".join([*page, footer]) for name, page in paragraphs.items()}
