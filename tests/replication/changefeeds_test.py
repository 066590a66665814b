"""Tests CREATE CHANGEFEED with each sink. Kafka is librdkafka's mock cluster, which kcat hosts and reads."""

import http.server
import json
import os
import re
import subprocess
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from servers import WORK, Cluster, Node, equal, free_port, run, run_tests, spawn, wait_until


class Receiver(http.server.BaseHTTPRequestHandler):
    """Serves as a webhook and as an S3 bucket, and keeps the messages by the first part of the path."""

    messages, authorization, failing = {}, {}, set()

    def do_POST(self):
        name = self.path.split("/")[1]
        body = self.rfile.read(length := int(self.headers["Content-Length"]))
        fails = name in self.failing or len(body) < length
        if not fails:
            self.authorization[name] = self.headers["Authorization"]
            received(name).extend(json.loads(body) if self.command == "POST" else [*map(json.loads, body.splitlines())])
        self.send_response(503 if fails else 200)
        self.end_headers()

    do_PUT = do_POST

    def log_message(self, *_):
        pass


def received(name):
    return Receiver.messages.setdefault(name, [])


def repair_receiver():
    """Ends the failures after the requests that a stopped feed has left in the queue, which is served in order."""
    urllib.request.urlopen(f"{URL}/barrier", b"[]").close()
    Receiver.failing.clear()


def changes(messages):
    """Returns the operation and the row of each change, without repeated deliveries."""
    events = {(value["source"]["sequence"], str(message["key"])): (value["op"], value["after"] or value["before"])
              for message in [*messages] if "op" in (value := message["value"] or {})}
    return [*events.values()]


def expect(read, expected):
    wait_until(lambda: len(changes(read())) >= len(expected), lambda: f"{expected}; got {read()}")
    equal(changes(read()), expected)


def replay(messages):
    """Returns the rows that a consumer has in the end. Checks the order of each key, and the resolved timestamps."""
    rows, seen, resolved = {}, set(), 0
    for message in [*messages]:
        value = message["value"]
        if "resolved" in value:
            resolved = max(resolved, int(value["resolved"]))
        elif (event := (value["source"]["sequence"], key := message["key"]["id"])) not in seen:
            seen.add(event)
            assert int(value["source"]["timestamp"]) > resolved
            equal(value["before"], rows.get(key))
            rows[key] = value["after"]
    return sorted(tuple(row.values()) for row in rows.values() if row)


def status(column, job):
    return f"SELECT {column} FROM aerolith.changefeeds WHERE job = {job}"


def pause(node, job):
    node.sql(f"PAUSE JOB {job}")
    node.wait_for(f"SELECT count(*) FROM pg_stat_activity WHERE application_name = 'job {job}'", 0)


def test_webhook_filter_and_projection(node):
    node.sql("CREATE TABLE w (id int PRIMARY KEY, v int, hidden text)", "INSERT INTO w VALUES (1, 1), (2, -1)")
    create = f"CREATE CHANGEFEED hook FOR TABLE w (id, v) WHERE (v > 0) INTO '{URL}/w/s3cret#authorization=Bearer%20s3cret'"
    job = node.value(create)
    node.fails("42710", create)
    node.sql("UPDATE w SET v = 5 WHERE id = 1", "UPDATE w SET v = 2 WHERE id = 2", "UPDATE w SET v = 0 WHERE id = 1",
             "BEGIN; INSERT INTO w VALUES (9, 9); ROLLBACK", "ALTER TABLE w RENAME v TO u", "ALTER TABLE w RENAME TO w2",
             "UPDATE w2 SET id = 3 WHERE id = 2", "TRUNCATE w2")
    expected = [("r", dict(id=1, v=1)), ("u", dict(id=1, v=5)), ("c", dict(id=2, v=2)), ("d", dict(id=1, v=5)),
                ("d", dict(id=2, u=2)), ("c", dict(id=3, u=2)), ("t", None)]
    expect(lambda: received("w"), expected)
    equal({message["topic"] for message in received("w")}, {"postgres.public.w"})
    equal(Receiver.authorization["w"], "Bearer s3cret")

    Receiver.failing.add("w")
    node.sql("INSERT INTO w2 VALUES (4, 4)")
    node.wait_for(status("error LIKE '%status 503'", job))
    for view in ("aerolith.changefeeds", "aerolith.jobs", "pg_stat_activity WHERE application_name LIKE 'job %'"):
        assert "s3cret" not in str(node.sql(f"SELECT * FROM {view}"))
    node.kill()
    repair_receiver()
    node.start()
    node.sql("DROP TABLE w2")
    node.wait_for(status("state = 'paused' AND error LIKE '%dropped'", job))
    equal(changes(received("w")), expected + [("c", dict(id=4, u=4))])
    node.sql(f"CANCEL JOB {job}")
    node.wait_for("SELECT count(*) FROM pg_replication_slots", 0)


def test_files_and_privileges(node):
    node.sql("CREATE ROLE feeder IN ROLE pg_read_history, pg_write_server_files", "CREATE TABLE f (id int)",
             "GRANT SELECT ON f TO feeder")
    job = node.value("SET ROLE feeder", f"CREATE CHANGEFEED FOR TABLE f INTO 'file://{WORK}/feed'")

    def read():
        return [json.loads(line) for file in sorted(WORK.glob(f"feed/{job}/*.ndjson")) for line in file.open()]

    for number, (revoke, grant) in enumerate([
            ("REVOKE SELECT ON f FROM feeder", "GRANT SELECT ON f TO feeder"),
            ("ALTER TABLE f ENABLE ROW LEVEL SECURITY", "ALTER TABLE f DISABLE ROW LEVEL SECURITY"),
            ("REVOKE pg_write_server_files FROM feeder", "GRANT pg_write_server_files TO feeder")]):
        node.sql(revoke, f"INSERT INTO f VALUES ({number})")
        node.wait_for(status("state", job), "paused")
        equal(len(changes(read())), number)
        node.sql(grant, f"RESUME JOB {job}")
        expect(read, [("c", dict(id=n)) for n in range(number + 1)])
    node.sql(f"CANCEL JOB {job}")


def test_names_and_shared_files(node):
    node.sql("CREATE TABLE n AS SELECT 1 AS id", "CREATE ROLE stranger")
    create = f"CREATE CHANGEFEED named FOR TABLE n INTO 'file://{WORK}/shared?readable_by=%s'"
    node.fails("22023", create % "others")
    job = node.value(create % "group")
    [file] = wait_until(lambda: [*(WORK / "shared").glob("*/*.ndjson")])
    equal([path.stat().st_mode & 0o777 for path in (file, file.parent, WORK / "shared")], [0o640, 0o750, 0o750])
    node.fails("42704", "SET ROLE stranger", "DROP CHANGEFEED named")
    node.fails("42704", "DROP CHANGEFEED other")
    node.sql("PAUSE JOB named")
    equal(node.value(status("state", job)), "paused")
    node.fails("42710", create % "all")
    node.sql("RESUME JOB named", "DROP CHANGEFEED named")
    node.wait_for(status("state", job), [])
    node.fails("42704", "DROP CHANGEFEED named")


def test_filter_error_after_revoke(node):
    node.sql("CREATE ROLE revoked IN ROLE pg_read_history, pg_write_server_files", "CREATE TABLE r (v text)",
             "GRANT SELECT ON r TO revoked")
    job = node.value("SET ROLE revoked", f"""CREATE CHANGEFEED FOR TABLE r WHERE (v::int > 0)
                                            INTO 'file://{WORK}/feed' WITH (initial_scan = false)""")
    node.sql("REVOKE SELECT ON r FROM revoked; INSERT INTO r VALUES ('secret')")
    node.wait_for(status("state", job), "paused")
    equal(node.value(status("error", job)), "permission denied for table r")
    node.sql(f"CANCEL JOB {job}")


def test_s3_export_of_partitions(node):
    node.sql("CREATE TABLE p (id int PRIMARY KEY, v text) PARTITION BY RANGE (id)", "CREATE TABLE p2 (v text, id int NOT NULL)",
             "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (100)", "ALTER TABLE p ATTACH PARTITION p2 DEFAULT",
             "INSERT INTO p SELECT g, g FROM generate_series(1, 5000) g")
    job = node.value("CREATE CHANGEFEED FOR TABLE p (id, v) WHERE (id % 2 = 0) INTO 's3://bucket/x' WITH (initial_scan = 'only')")
    node.wait_for(f"SELECT state FROM aerolith.jobs WHERE job = {job}", "done")
    equal(replay(received("bucket")), node.sql("SELECT * FROM p WHERE id % 2 = 0 ORDER BY id"))


def test_client_and_cursor(node):
    node.sql("CREATE UNLOGGED TABLE c (id int PRIMARY KEY, doc json)", "INSERT INTO c VALUES (1, '[\n\"\\\\\"]')")
    messages = []

    class Consumer:
        def write(self, line):
            messages.append(json.loads(line))
            if len(messages) == 1:
                node.sql("DELETE FROM c")
            if len(changes(messages)) == 2 and "resolved" in messages[-1]["value"]:
                raise EOFError

    connection = node.connect()
    try:
        connection.cursor().copy_expert("CREATE CHANGEFEED FOR TABLE c WITH (copy, resolved = '50ms')", Consumer())
    except EOFError:
        connection.close()
    equal(changes(messages), [(op, dict(id=1, doc=["\\"])) for op in "rd"])
    node.wait_for("SELECT count(*) FROM aerolith.jobs WHERE kind = 'CHANGEFEED' AND finished IS NULL", 0)
    cursor = messages[-1]["value"]["resolved"]
    for key in (2, 3):
        node.sql(f"INSERT INTO c VALUES ({key})")
        rows = node.sql(f"CREATE CHANGEFEED FOR TABLE c WITH (cursor = '{cursor}', until = 'now', resolved)")
        equal([row[1] for row in rows if row[1]], [dict(id=key)])
        cursor = rows[-1][2]["resolved"]


def test_only_the_tables_of_feeds_and_views_are_recorded(_):
    node = Node()
    node.sql("CREATE TABLE fed (id int PRIMARY KEY) PARTITION BY HASH (id)", "CREATE TABLE viewed (id int)",
             "CREATE TABLE other (body text)", "CREATE MATERIALIZED VIEW counted WITH (incremental) AS SELECT count(*) FROM viewed")
    scan = "CREATE CHANGEFEED FOR TABLE {} WITH (initial_scan = 'only', resolved)".format
    since = "CREATE CHANGEFEED FOR TABLE {} WITH (cursor = '{}', until = 'now', resolved)".format
    cursor = node.sql(scan("fed"))[-1][2]["resolved"]
    node.sql("CREATE TABLE leaf PARTITION OF fed FOR VALUES WITH (MODULUS 1, REMAINDER 0)", "INSERT INTO viewed VALUES (1)")
    node.wait_for("TABLE counted", 1)
    cursor = node.sql(since("fed", cursor))[-1][2]["resolved"]
    node.sql("INSERT INTO other VALUES (repeat('x', 2000000))", "INSERT INTO leaf VALUES (1)")
    retained = node.value("TABLE pg_replication_slots",  # measures the slots
                          "SELECT max(value) FROM aerolith.node_metrics WHERE name = 'slot_retained_bytes'")
    assert 0 < retained < 10_000, retained
    equal([row[1] for row in node.sql(since("fed", cursor)) if row[1]], [dict(id=1)])
    node.fails("72000", since("other", cursor))

    # The slots of other tables do not spare a new feed the wait for a writer that records nothing.
    writer = node.connect().cursor()
    writer.execute("BEGIN; INSERT INTO other VALUES ('late')")
    # A view whose tables change does not wait for it.
    node.sql("CREATE TABLE heir () INHERITS (viewed)", "INSERT INTO heir VALUES (2)")
    node.wait_for("TABLE counted", 2)
    with ThreadPoolExecutor() as pool:
        rows = pool.submit(node.sql, scan("other"))
        wait_until(lambda: rows.done() or node.value("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"))
        writer.execute("COMMIT")
        equal(sum("after" in row[2] for row in rows.result()), 2)
    node.kill()


def test_lost_changes_stop_the_feed(node):
    node.sql("CREATE TABLE lost (id int)")
    job = node.value(f"CREATE CHANGEFEED FOR TABLE lost INTO '{URL}/lost'")
    pause(node, job)
    node.sql(f"SELECT pg_drop_replication_slot('aerolith_job_{job}')", f"RESUME JOB {job}")
    node.wait_for(status("state = 'paused' AND error LIKE 'replication slot%'", job))


def test_initial_scan_outlives_its_snapshot(_):
    node = Node("--no-history")
    Receiver.failing.add("late")
    node.sql("CREATE TABLE late (id int PRIMARY KEY)", "INSERT INTO late VALUES (1), (2)")
    job = node.value(f"CREATE CHANGEFEED FOR TABLE late INTO '{URL}/late'")
    pause(node, job)
    node.sql("DELETE FROM late WHERE id = 1", "VACUUM late")
    repair_receiver()
    node.sql(f"RESUME JOB {job}")
    # If another snapshot has kept the old row, the scan comes first.
    wait_until(lambda: [(op, row["id"]) for op, row in changes(received("late"))]
               in ([("d", 1), ("r", 2)], [("r", 1), ("r", 2), ("d", 1)]))
    node.sql(f"CANCEL JOB {job}")
    node.kill()


def test_kafka(node):
    mock = spawn("kcat", "-P", "-b", "unused", "-t", "unused", "-X", "test.mock.num.brokers=3",
                 stdin=subprocess.PIPE, stderr=subprocess.PIPE)
    brokers = next(found for line in mock.stderr if (found := re.search(r"127\.0\.0\.1:[\d.:,]+", line))).group()
    node.sql('CREATE TABLE "k t" (id int PRIMARY KEY, v int)', 'INSERT INTO "k t" SELECT generate_series(1, 40), 0')
    job = node.value(f"""CREATE CHANGEFEED FOR TABLE "k t" INTO 'kafka://{brokers}?compression.type=gzip'
                         WITH (resolved, topic_prefix = 'shop')""")
    node.sql(*['UPDATE "k t" SET v = v + id'] * 5, 'DELETE FROM "k t" WHERE id > 37')
    node.wait_for(status(f"""resolved >= {node.value("SELECT (pg_current_wal_lsn() - '0/0') / 4")}""", job))
    node.sql(f"CANCEL JOB {job}")
    partitions = {}
    for line in run("kcat", "-CeqZ", "-b", brokers, "-t", "shop.public.k_t", "-f", "[%p, %k, %s]\n").splitlines():
        partition, key, value = json.loads(line.replace("NULL", "null"))
        partitions.setdefault(partition if value else "tombstones", []).append(dict(key=key, value=value))
    equal({message["key"]["id"] for message in partitions.pop("tombstones")}, {38, 39, 40})
    equal([any("resolved" in message["value"] for message in each) for each in partitions.values()], [True] * 4)
    equal(sorted(row for each in partitions.values() for row in replay(each)), node.sql('TABLE "k t" ORDER BY id'))
    mock.kill()


def test_failover(_):
    cluster = Cluster()
    cluster.sql("CREATE TABLE t (id int PRIMARY KEY, v int) WITH (sharding = 'hash', shards = 3)",
                "INSERT INTO t SELECT generate_series(1, 30), 0")
    leader = cluster.leader()
    leader.sql(f"CREATE CHANGEFEED FOR TABLE t INTO '{URL}/t' WITH (resolved = '100ms')")
    wait_until(lambda: received("t"))
    for number in range(20):
        cluster.wait_for(f"UPDATE t SET v = v + 1 WHERE id % 3 = {number % 3} RETURNING true")
        if number == 10:
            leader.kill()
    expected = cluster.sql("TABLE t ORDER BY id")
    wait_until(lambda: replay(received("t")) == expected)


receiver = http.server.HTTPServer(("127.0.0.1", free_port()), Receiver)
threading.Thread(target=receiver.serve_forever, daemon=True).start()
URL = f"http://127.0.0.1:{receiver.server_port}"
os.environ.update(AWS_ACCESS_KEY_ID="id", AWS_SECRET_ACCESS_KEY="key", AWS_ENDPOINT_URL=URL, no_proxy="*")
run_tests(Node())
