"""Tests the statements that a client sends without waiting for results; see docs/internals/batched-reads.md.

The tests kill no node, and share the cluster of group_remote_rows_test.py. PostgreSQL supplies the results.
"""
import contextlib
import itertools
import os
import random
import socket
import struct
from concurrent.futures import ThreadPoolExecutor

from libpq_pipeline import run_pipeline
from servers import Postgres, equal

TABLES = [
    "CREATE TABLE teams (id int PRIMARY KEY, name text)",
    "CREATE TABLE users (id serial PRIMARY KEY, team int REFERENCES teams, email text UNIQUE, n int DEFAULT 0)",
    "INSERT INTO teams SELECT g, 'team ' || g FROM generate_series(1, 300) g",
    "INSERT INTO users (team, email) SELECT 1 + g % 300, 'u' || g FROM generate_series(1, 3000) g",
    "CREATE INDEX ON users (team); ANALYZE teams, users",
]
SCHEMA = TABLES + [
    "CREATE ROLE intern; GRANT ALL ON users, teams TO intern; ALTER TABLE users ENABLE ROW LEVEL SECURITY",
    "CREATE POLICY even ON users USING (id % 2 = 0)",
]
STATE = "SELECT count(*), sum(n), sum(team), count(email) FROM users"
# A statement, and the parameters of its execution number k.
BATCHES = [
    ("SELECT email FROM users WHERE id = $1", lambda k: [k * 7]),
    ("SELECT name FROM users u JOIN teams t ON t.id = team WHERE email = $1", lambda k: [f"u{k}"]),
    ("SELECT id FROM users WHERE team = $1 ORDER BY id DESC LIMIT 2", lambda k: [k]),
    ("UPDATE users SET n = n + $2 WHERE id = $1 RETURNING n", lambda k: [k * 7 % 500, k]),
    ("DELETE FROM users WHERE id = $1", lambda k: [k * 3]),
    ("INSERT INTO users (id, team, email) VALUES ($1, $2, $3)", lambda k: [-k, k, f"new{k}"]),
    ("INSERT INTO users (team, email) VALUES ($1, $2) RETURNING email", lambda k: [k, f"new{k}"]),
    ("INSERT INTO teams VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET name = $2 RETURNING *", lambda k: [k * 3, "x"]),
    ("INSERT INTO teams VALUES ($1, $2) ON CONFLICT DO NOTHING", lambda k: [290 + k, "x"]),
    ("INSERT INTO users (email) VALUES ($1) ON CONFLICT (email) DO UPDATE SET n = users.n + 1", lambda k: [f"u{k * 200}"]),
    ("INSERT INTO users (email) VALUES ($1) ON CONFLICT (email) DO NOTHING", lambda k: [f"u{k * 200}"]),
]


def rolled_back(cursor, executions, begin="BEGIN"):
    cursor.execute(begin)
    outcomes = run_pipeline(cursor.connection, [*executions, (STATE, [])])
    cursor.execute("ROLLBACK")
    return outcomes


def frames_sent(cursor, number):
    cursor.execute(f"SELECT sum(value) FROM aerolith.node_metrics WHERE node = {number} AND name = 'peer_frames_sent'")
    return cursor.fetchone()[0]


def test_pipelines_have_the_results_of_postgresql(cluster, member, outsider):
    postgres = Postgres()
    for server in postgres, outsider:
        server.create_database("batches").sql(*SCHEMA)
    expected, *cursors = (server.database("batches").connect().cursor() for server in (postgres, member, outsider))
    for statement, parameters in BATCHES:
        valid = [(statement, parameters(k)) for k in range(1, 21)]
        other = [("UPDATE users SET n = 9, email = NULL WHERE id < 100", [])]
        faults = [[(statement, [fault] * len(parameters(0)))] for fault in (None, "text", 999_999)]
        for middle, begin in itertools.product([[], valid[:2], other, *faults], [
                "BEGIN", "BEGIN ISOLATION LEVEL SERIALIZABLE", "BEGIN; SET LOCAL ROLE intern"]):
            executions = valid[:10] + middle + valid[10:]
            results = rolled_back(expected, executions, begin)
            for cursor in cursors:
                equal((begin, middle, rolled_back(cursor, executions, begin)), (begin, middle, results))
    postgres.kill()


def test_pipelines_make_no_call_for_each_statement(cluster, member, outsider):
    cursor, number = outsider.database("batches").connect().cursor(), cluster.nodes.index(outsider) + 1
    for statement, parameters in BATCHES:
        # Heartbeats add frames in proportion to the duration, so the best of several runs counts.
        for attempt in itertools.count():
            before = frames_sent(cursor, number)
            outcomes = rolled_back(cursor, [(statement, parameters(k)) for k in range(1, 201)])
            equal(len(outcomes), 201)
            if (frames := frames_sent(cursor, number) - before) < 100:
                break
            assert attempt < 100, f"{frames} frames for {statement}"
        print(f"{frames:4.0f} frames for 200 times {statement}")


def test_pipelines_of_different_statements_have_the_results_of_postgresql(cluster, member, outsider):
    seed = int(os.environ.get("AEROLITH_SEED") or random.randrange(10 ** 6))
    print(f"seed {seed}")
    dice, postgres = random.Random(seed), Postgres()
    for server in postgres, outsider:
        server.create_database("mixed").sql(*TABLES)
    expected, *cursors = (server.database("mixed").connect().cursor() for server in (postgres, member, outsider))
    templates = [
        "SELECT n, email FROM users WHERE id = {0}", "SELECT sum(n), count(*) FROM users WHERE team = {0}",
        "SELECT name FROM users u JOIN teams t ON t.id = team WHERE email = 'u{0}'",
        "SELECT name FROM teams WHERE id = {0} FOR UPDATE", "UPDATE teams SET name = name || {1} WHERE id = {0}",
        "UPDATE users SET n = n + {1} WHERE id = {0} RETURNING n", "DELETE FROM users WHERE id = {0}",
        "UPDATE users SET n = n + 1 WHERE id = -{1} RETURNING n", "INSERT INTO teams VALUES (300 + {1}, 'new')",
        "INSERT INTO users VALUES (-{1}, {0}, 'n{1}')", "INSERT INTO users (team, email) VALUES ({0}, 's{1}')",
        "INSERT INTO users (id, email) VALUES (-99 - {1}, 'u{0}')", "INSERT INTO users VALUES (-999 - {1}, 300 + {1})"]
    for _ in range(100):
        choice = dice.sample(templates, dice.randint(2, 6))
        executions = [(dice.choice(choice).format(dice.randint(1, 12), dice.randint(1, 60)), [])
                      for _ in range(dice.randint(2, 20))]
        begin = dice.choice(["BEGIN", "BEGIN ISOLATION LEVEL SERIALIZABLE", "BEGIN READ ONLY"])
        results = rolled_back(expected, executions, begin)
        for cursor in cursors:
            equal((begin, executions, rolled_back(cursor, executions, begin)), (begin, executions, results))
    postgres.kill()


def test_different_statements_make_no_call_each(cluster, member, outsider):
    cursor, number = outsider.database("batches").connect().cursor(), cluster.nodes.index(outsider) + 1
    executions = [(statement, parameters(k)) for k in range(1, 41) for statement, parameters in BATCHES[:6]]
    executions += [(f"SELECT name FROM teams WHERE id = {k}", []) for k in range(1, 61)]
    # Heartbeats add frames in proportion to the duration, so the best of several runs counts.
    for attempt in itertools.count():
        before = frames_sent(cursor, number)
        equal(len(rolled_back(cursor, executions)), 301)
        if (frames := frames_sent(cursor, number) - before) < 100:
            break
        assert attempt < 100, f"{frames} frames"
    print(f"{frames:4.0f} frames for 300 different statements")


def test_different_statements_see_the_commit_that_one_has_waited_for(cluster, member, outsider):
    holder = member.database("batches").connect().cursor()
    holder.execute("BEGIN; UPDATE users SET n = 1 WHERE id = 51; UPDATE teams SET name = 'changed' WHERE id = 51")
    read = "SELECT name FROM teams WHERE id = 51", []
    with ThreadPoolExecutor() as pool, contextlib.closing(outsider.database("batches").connect()) as connection:
        outcomes = pool.submit(run_pipeline, connection, [
            read, ("UPDATE users SET n = n + 1 WHERE id = 51 RETURNING n", []), read,
            ("UPDATE users SET n = n + 1 WHERE id = 52 RETURNING n", []),
            ("INSERT INTO teams VALUES (-1, 'last') RETURNING name", [])])
        outsider.wait_for("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'", 1)
        holder.execute("UPDATE users SET n = 20 WHERE id = 52; COMMIT")
        equal([rows[0][0] for _, rows in outcomes.result()], ["team 51", "2", "changed", "21", "last"])


def test_a_pipeline_locks_no_table_while_it_waits_for_an_earlier_row(cluster, member, outsider):
    outsider.database("batches").sql("CREATE TABLE first (n int); CREATE TABLE second (n int)")
    holder = member.database("batches").connect().cursor()
    holder.execute("BEGIN; UPDATE users SET n = 1 WHERE id = 61; LOCK second")
    with ThreadPoolExecutor() as pool, contextlib.closing(outsider.database("batches").connect()) as connection:
        outcomes = pool.submit(run_pipeline, connection, [
            ("UPDATE users SET n = n + 1 WHERE id = 61", []), ("TABLE first", []), ("TABLE second", [])])
        outsider.wait_for("SELECT count(*) FROM pg_stat_activity WHERE wait_event IN ('tuple', 'transactionid')", 1)
        holder.execute("LOCK first; INSERT INTO first VALUES (1); COMMIT")
        equal(outcomes.result(), [("UPDATE 1", []), ("SELECT 1", [("1",)]), ("SELECT 0", [])])


def test_a_pipeline_locks_no_row_while_it_waits_for_an_earlier_one(cluster, member, outsider):
    update = "UPDATE users SET n = n + 1 WHERE id = $1 RETURNING n"
    holder = member.database("batches").connect().cursor()
    holder.execute("BEGIN; UPDATE users SET n = 10 WHERE id = 5")
    with ThreadPoolExecutor() as pool, contextlib.closing(outsider.database("batches").connect()) as connection:
        outcomes = pool.submit(run_pipeline, connection, [(update, [key]) for key in (4, 5, 6, 7)])
        outsider.wait_for("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'", 1)
        holder.execute("UPDATE users SET n = 20 WHERE id IN (6, 7); COMMIT")
        equal([rows[0][0] for _, rows in outcomes.result()], ["1", "11", "21", "21"])


def test_a_pipeline_locks_no_row_ahead_of_a_foreign_key_check(cluster, member, outsider):
    holder = member.database("batches").connect().cursor()
    holder.execute("BEGIN; SELECT FROM teams WHERE id = 99 FOR UPDATE")
    with ThreadPoolExecutor() as pool, contextlib.closing(outsider.database("batches").connect()) as connection:
        outcomes = pool.submit(run_pipeline, connection, [("UPDATE users SET team = 99 WHERE id = $1", [key]) for key in (1, 2)])
        outsider.wait_for("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'", 1)
        holder.execute("SELECT FROM users WHERE id = 2 FOR UPDATE NOWAIT; COMMIT")
        equal(outcomes.result(), [("UPDATE 1", [])] * 2)


def test_a_statement_that_is_replaced_within_a_pipeline(cluster, member, outsider):
    def message(kind, body):
        return kind + struct.pack("!i", len(body) + 4) + body

    def parse(text):
        return message(b"P", b"\0" + text + b"\0\0\0")

    bind = message(b"B", b"\0\0" + struct.pack("!hhi", 0, 1, 9) + b"123456789" + bytes(2))
    by_text, execute = parse(b"SELECT id FROM users WHERE email = lower($1)"), message(b"E", bytes(5))
    with contextlib.closing(outsider.database("batches").connect()) as connection, \
            socket.socket(fileno=os.dup(connection.fileno())) as raw:
        raw.setblocking(True)
        raw.sendall(parse(b"SELECT $1::int8") + bind + by_text + execute + (by_text + bind + execute) * 3 +
                    message(b"S", b"") + message(b"X", b""))
        replies = raw.makefile("rb").read()
    equal((replies.count(b"SELECT 1\0"), replies.count(b"SELECT 0\0")), (1, 3))
