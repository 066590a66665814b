"""Tests what a new user meets first: the password, the printed instructions, `sql`, `status`, `stop` and the help."""

import os
import pty
import re
import select
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "replication"))
from servers import BINARY, HANG_TIMEOUT, WORK, Node, equal, free_port, run, run_tests, spawn, wait_until  # noqa: E402

# Splitting at a wrong semicolon, or copying a wrong line, changes the output.
SCRIPT = r"""
/* a; /* nested; */ comment; */ CREATE TEMP TABLE "a;b" (id int, "it's" text); -- more; '
INSERT INTO "a;b" VALUES (1, 'x;''y'), (22, E'\';''\';'), (333, $a$;$$;$a$), (4, 'back\'), (5, '日本');;
COPY "a;b" FROM stdin;
6	two\nlines
7	\N
\.
CREATE OR REPLACE FUNCTION pg_temp.f(a$1 int) RETURNS int LANGUAGE sql
BEGIN ATOMIC SELECT 1; SELECT CASE WHEN a$1 > 0 THEN $1 END; END;
BEGIN; SELECT pg_temp.f(id) AS "the id", "it's", id FROM "a;b" ORDER BY id; END;
CREATE RULE r AS ON DELETE TO "a;b" DO ALSO (NOTIFY a; NOTIFY b);
COPY (SELECT id FROM "a;b" WHERE id < 5 ORDER BY 1) TO STDOUT;
SET standard_conforming_strings = off; SET escape_string_warning = off;
SELECT 'a\';b' AS escaped WHERE false;
SELECT 'no semicolon' AS last"""


def tool(*arguments, **options):
    return run(BINARY, *arguments, **options)


def instructions(node):
    """Waits for the block of the newest start, and returns its lines by their labels."""
    def block():
        return node.log.read_text().rpartition("data in ")[2].partition("AerolithDB is ready.\n")[2]

    wait_until(lambda: "Stop" in block())
    return dict(re.findall(r"^  (\S.{6})  (.*)", block(), re.M))


def over_tcp(node, password, status=0):
    return tool("sql", "-h", "127.0.0.1", "-p", node.port, "-Atc", "SELECT user", status=status,
                env=os.environ | {"PGPASSWORD": password})


def on_terminal(command, *dialogue, **options):
    """Runs a command on a terminal. `dialogue` alternates between text to wait for and text to type."""
    ours, theirs = pty.openpty()
    process = spawn("setsid", "--ctty", *command, stdin=theirs, stdout=theirs, stderr=theirs, **options)
    seen = ""
    for awaited, typed in zip(dialogue[::2], dialogue[1::2]):
        while awaited not in seen:
            assert select.select([ours], [], [], HANG_TIMEOUT)[0], f"no {awaited!r} in {seen!r}"
            seen += os.read(ours, 4096).decode()
        seen = seen.partition(awaited)[2]
        os.write(ours, typed.encode())
    equal(process.wait(HANG_TIMEOUT), 0)


def test_generated_password(node):
    file = node.data / "initial-password"
    password = file.read_text().strip()
    equal((len(password), file.stat().st_mode & 0o777), (20, 0o600))
    lines = instructions(node)
    equal(lines["Log in "], f"user postgres, with the password in {file}")
    assert password not in node.log.read_text()
    equal(run(*shlex.split(lines["Connect"]), "-XAtc", "SELECT 1"), "1\n")
    assert "<html" in run("curl", "-fsS", "--noproxy", "*", lines["Console"])
    equal(over_tcp(node, password), "postgres\n")
    assert "password authentication failed" in over_tcp(node, "wrong", status=1)
    assert "Set PGPASSWORD" in over_tcp(node, "", status=1)


def test_tools_find_the_server(node):
    assert f"  Data     {node.data}\n" in tool("status")
    assert "standalone server" in tool("cluster", "status")
    assert "covers commits" in tool("backup", f"file://{WORK}/backups")
    equal(tool("doc", "import", "people", "--create", input='[{"a": 1}]'), '{"imported":1}\n')
    equal(tool("sql", "-D", node.data, "-Atc", "SELECT count(*) FROM people", env=os.environ | {"PGPORT": "1"}), "1\n")
    for command in "status", "stop":
        assert f"-p {node.port} ({node.data})" in tool(command, "-p", free_port(), status=1)
        assert "no server of this system user" in tool(command, "-D", WORK, status=1)
        tool(command, "-D", "", status=2)
    # A start that fails on the port must not hide the running server.
    tool("start", "-D", WORK / "second", "-p", node.port, "--http-port=0", status=1)
    assert f"  Data     {node.data}\n" in tool("status")


def test_scripts_run_as_in_psql(node):
    for layout in [], ["-A"], ["-t"], ["-Atq"]:
        equal(tool("sql", *layout, input=SCRIPT),
              run("psql", "-X", "-v", "ON_ERROR_STOP=1", *layout, node.conninfo, input=SCRIPT))
    file = WORK / "second.sql"
    file.write_text("SELECT 2")
    equal(tool("sql", "-At", "-c", "SELECT 1", "-f", file, "-c", "SELECT 3; SELECT 4"), "1\n2\n3\n4\n")


def test_dump_and_copy(node):
    tool("sql", "-c", "CREATE DATABASE copied", "-c", "CREATE TABLE t (a text)", "-c", "COPY t FROM STDIN (FORMAT csv)",
         input='"x\ny"\nz\n')
    tool("sql", input="\\connect copied\n" + run("pg_dump", "-t", "t", node.conninfo))
    url = f"postgresql:///copied?port={node.port}"
    equal(tool("sql", "-d", url, "-c", "COPY (TABLE t ORDER BY a) TO STDOUT"), "x\\ny\nz\n")
    assert "could not write" in run("sh", "-c", '"$0" sql -c "TABLE t" >/dev/full', BINARY, status=1)


def test_errors_end_a_script(node):
    late = "CREATE TABLE late ();"
    for script, message in [(f"SELECT 1;\nSELECT 1 / 0;\n{late}", "stdin:2: ERROR:  division by zero"),
                            (f"\\dt\n{late}", "needs psql"), (f"/* {late}", "unterminated"),
                            (f"\\restrict k\n\\connect copied\n{late}", "restricted"),
                            (f"COPY t FROM stdin;\na\tb\n\\.\n{late}", "extra data")]:
        assert message in tool("sql", input=script, status=1)
    tool("sql", "-c", "nonsense", "-c", late, status=1)
    for unreadable in WORK / "absent", WORK:
        tool("sql", "-f", unreadable, "-c", late, status=1)
    sleeper = spawn(BINARY, "sql", "-c", "SELECT pg_sleep(1000)", "-c", late, stderr=subprocess.PIPE)
    node.wait_for("SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
    sleeper.send_signal(signal.SIGINT)
    assert "canceling statement" in sleeper.communicate(timeout=HANG_TIMEOUT)[1]
    equal((sleeper.returncode, node.value("SELECT to_regclass('late')")), (1, None))


def test_replicas_on_one_node(_):
    assert "WARNING:  table \"r\" has one replica, not 3" in tool("sql", "-c", "CREATE TABLE r () WITH (replicas = 3)")
    equal(tool("sql", "-c", "ALTER TABLE r SET (replicas = 1)"), "ALTER TABLE\n")


def test_prompts(node):
    on_terminal([BINARY, "sql"], "postgres=#", "\\q\n", env=os.environ | {"PSQLRC": "/dev/null", "HOME": str(WORK)})
    on_terminal([shutil.which("env"), "PATH=/nowhere", BINARY, "sql"], "postgres=>", "SELECT 1 /\n", "postgres->", "0;\n",
                "division by zero", "\\password\n", "new password:", "typed\n", "again:", "typed\n", "ALTER ROLE", "\\q\n")
    on_terminal([BINARY, "sql", "-h", "127.0.0.1", "-c", "SELECT 6 * 7"], "Password for", "typed\n", "42", "")


def test_stop_and_changed_password(node):
    tool("sql", "-c", "ALTER ROLE postgres PASSWORD 'changed'")
    equal(tool("stop"), f"Stopped the server in {node.data}.\n")
    equal(node.process.wait(HANG_TIMEOUT), 0)
    assert "aerolith start" in tool("status", status=1)
    os.environ["AEROLITH_PASSWORD"] = "too late"
    node.start()
    del os.environ["AEROLITH_PASSWORD"]
    instructions(node)
    assert not (node.data / "initial-password").exists()
    assert "apply only to a new cluster" in node.log.read_text()
    equal(over_tcp(node, "changed"), "postgres\n")
    node.kill()
    assert "no server" in tool("stop", "-D", node.data, status=1)


def test_given_password(_):
    file = WORK / "password"
    file.write_text("")
    assert "is empty" in tool("start", "-D", WORK / "never", "--password-file", file, status=1)
    file.write_text("pass wörd\r\nsecond line\n")
    node = Node("--password-file", file, "--http-port=0")
    assert "was given" in instructions(node)["Log in "]
    assert not (node.data / "initial-password").exists()
    equal(over_tcp(node, "pass wörd"), "postgres\n")
    node.kill()


def test_terminal_shows_the_password(_):
    data = WORK / "shown"
    on_terminal([BINARY, "start", "-D", data, "-p", free_port(), "--http-port=0"], "user postgres, password ", "\x03")


def test_usage_errors_and_help(_):
    for arguments, message in [("strat", "`aerolith start`?"), ("cluster stauts", "`aerolith cluster status`?"),
                               ("drain", "`aerolith cluster drain`?"), ("start --prot 1", "`--port`?"),
                               ("start --data=secret", "`--data-dir`?"), ("migrate --form=secret", "`--from`?"),
                               ("help strat", "`aerolith start`?"),
                               ("xyzzy", 'unknown command "xyzzy"'), ("cluster", "needs a command"),
                               ("start -p many", "--port"), ("backup", "repository is required")]:
        output = tool(*arguments.split(), status=2)
        assert message in output and "--help`" in output and "secret" not in output, output
    text = tool("help", "start")
    assert "\nNetwork:\n  -p, --port PORT " in text and "  --cache-size SIZE " in text and "UINT" not in text, text
    assert max(map(len, text.splitlines())) <= 100, text
    equal(tool("sql", "-h"), tool("sql", "--help"))
    assert "Examples" in tool() and "Examples" not in tool("cluster", "--help")


for name in [name for name in os.environ if name.startswith("PG")] + ["AEROLITH_NO_PASSWORD"]:
    os.environ.pop(name, None)
os.environ |= {"no_proxy": "*", "HOME": str(WORK)}  # hides a server in ~/.aerolith
server = Node("--http-port", free_port(), "--api-port", free_port())
os.environ["PGPORT"] = str(server.port)  # in place of 5433, which other suites may use
run_tests(server)
