"""TLS for subscriptions and webhooks, and credentials in crash reports."""

import contextlib
import http.server
import json
import os
import signal
import ssl
import subprocess
import threading
from pathlib import Path

from servers import BINARY, PG_BIN, WORK, Node, equal, free_port, run, run_tests, spawn, wait_until


def certificate(name):
    """Returns the files of a self-signed certificate for 127.0.0.1, and of its key."""
    files = WORK / f"{name}.crt", WORK / f"{name}.key"
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
        "-addext", "subjectAltName=IP:127.0.0.1", "-out", files[0], "-keyout", files[1])
    return files


def test_subscription_verifies_the_publisher(node):
    source, target = node.create_database("source"), node.create_database("target")
    insert = "INSERT INTO t SELECT repeat('x', g) FROM generate_series(1, 2000) g"  # fills many TLS records
    source.sql("ALTER ROLE postgres PASSWORD 'x'; CREATE TABLE t (v text); CREATE PUBLICATION p FOR TABLE t", insert)
    target.sql("CREATE TABLE t (v text)")
    create = (f"CREATE SUBSCRIPTION s CONNECTION 'hostaddr=127.0.0.1 port={node.port} dbname=source user=postgres password=x "
              "sslmode=verify-full host={} sslrootcert={}' PUBLICATION p").format
    assert "certificate verify failed" in target.fails("08006", create("127.0.0.1", STRANGER))
    assert "does not match host name" in target.fails("08006", create("elsewhere", TRUSTED))
    target.sql(create("127.0.0.1", TRUSTED))
    target.wait_for("SELECT count(*) FROM t", 2000)
    source.sql(insert)
    target.wait_for("SELECT count(*) FROM t", 4000)
    equal(source.sql("SELECT DISTINCT ssl FROM pg_stat_ssl JOIN pg_stat_replication USING (pid)"), [(True,)])
    target.sql("DROP SUBSCRIPTION s")


def test_webhook_verifies_the_receiver(node):
    received = {}

    class Receiver(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            received[self.path] = json.loads(self.rfile.read(int(self.headers["Content-Length"])))[0]["value"]["after"]
            self.send_response_only(204)
            self.end_headers()

    server = http.server.HTTPServer(("127.0.0.1", free_port()), Receiver)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(TRUSTED, KEY)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.handle_error = lambda *_: None
    threading.Thread(target=server.serve_forever, daemon=True).start()
    node.sql("CREATE TABLE t AS SELECT 1 AS id")
    for host, path in [("127.0.0.1", "default"), ("127.0.0.1", f"issuer#ca_file={STRANGER}"),
                       ("localhost", f"name#ca_file={TRUSTED}"), ("127.0.0.1", f"good#ca_file={TRUSTED}")]:
        node.sql(f"CREATE CHANGEFEED FOR TABLE t INTO 'https://{host}:{server.server_port}/{path}'")
    node.wait_for("SELECT count(*) FROM aerolith.changefeeds WHERE error LIKE '%certificate%'", 3)
    equal(wait_until(lambda: received), {"/good": dict(id=1)})


def busiest_thread(node):
    """Returns the CPU ticks and the ID of the running thread that has used most of them."""
    found = [(0, 0)]
    for path in Path(f"/proc/{node.process.pid}/task").glob("*/stat"):
        with contextlib.suppress(OSError, IndexError):
            fields = path.read_text().rpartition(")")[2].split()
            found += [(int(fields[11]), int(path.parent.name))] if fields[0] == "R" else []
    return max(found)


def crash_report(statement):
    """Faults a server within a query string that has `statement`. Returns None if the signal missed the query."""
    node = Node()
    client = spawn(PG_BIN / "psql", "-X", node.conninfo, "-c", f"DO $$BEGIN LOOP END LOOP; END$$; {statement}",
                   stderr=subprocess.DEVNULL)
    node.wait_for("SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'DO%'", 1)
    # Linux delivers the signal to this thread. The handler returns, so no core is dumped.
    os.kill(wait_until(lambda: busiest_thread(node)[1]), signal.SIGILL)
    wait_until(lambda: "\n" in node.log.read_text().partition("PANIC")[2])
    node.kill()
    client.wait()
    return log if " in: DO" in (log := node.log.read_text()) else None


def test_crash_report_omits_credentials(_):
    if "san_init" in run("nm", "--dynamic", BINARY):
        return  # The sanitizer writes the report.
    assert "sesame" in wait_until(lambda: crash_report("SELECT 'sesame'"))
    for statement in ["Alter Subscription s CONNECTION 'postgresql://u:sesame@h'", "ALTER ROLE r PASSWORD 'sesame'",
                      "CREATE CHANGEFEED FOR TABLE t INTO 'https://h/sesame'"]:
        assert "sesame" not in wait_until(lambda: crash_report(statement))


(TRUSTED, KEY), (STRANGER, _) = certificate("trusted"), certificate("stranger")
os.environ["no_proxy"] = "*"
run_tests(Node("--certificate", TRUSTED, "--key", KEY))
