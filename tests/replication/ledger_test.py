"""Proofs of ledger tables: tampering, restarts, copies and clusters. tests/sql/aerolith/ledger.slt covers the SQL."""

import base64
import contextlib
import http.server
import os
import random
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.serialization import load_pem_private_key
from psycopg2.errors import ObjectNotInPrerequisiteState
from servers import BINARY, PG_BIN, WORK, Cluster, Node, equal, free_port, run, run_tests, wait_until

EXAMPLE = Path(__file__).resolve().parents[2] / "examples/ledger"
sys.path.append(str(EXAMPLE))
import verify

TABLE = "CREATE TABLE t (id int PRIMARY KEY, v text) WITH (ledger = 'updatable')"
CHECKPOINT = "SELECT aerolith.ledger_checkpoint()"
HISTORY = "SELECT *, ledger_position, ledger_from, ledger_to, ledger_role FROM t FOR SYSTEM_TIME ALL ORDER BY 3"
# Starting `aerolith verify` takes most of the time, so it checks only every n-th document of a long series.
STRIDE = int(os.environ.get("LEDGER_STRIDE", 23))


class Bucket(http.server.BaseHTTPRequestHandler):
    """Stands in for S3, and keeps the uploaded texts."""

    texts, status = [], 403

    def do_PUT(self):
        text, status = self.rfile.read(int(self.headers["Content-Length"])).decode(), self.status
        if status == 200:
            self.texts.append(text)
        self.send_response(status)
        self.end_headers()

    def log_message(self, *_):
        pass


def configure(node, **settings):
    node.sql(*(f"ALTER SYSTEM SET aerolith.{name} = '{value}'" for name, value in settings.items()),
             "SELECT pg_reload_conf()")


def export(database):
    return "\n".join(line for line, in database.sql("SELECT * FROM aerolith.ledger_export()"))


def check(text, ca, since=None, valid=True, since_ca=None, with_binary=True):
    """Checks that both verifiers accept the document, or that both reject it."""
    earlier = since and verify.verify(since, (since_ca or ca).read_bytes())
    try:
        verify.verify(text, ca.read_bytes(), earlier)
        assert valid, f"accepted:\n{text}"
    except (ValueError, InvalidSignature):
        assert not valid, f"rejected:\n{text}"
    if with_binary:
        (WORK / "document").write_text(text)
        (WORK / "since").write_text(since or "")
        options = ["--since", WORK / "since", "--since-ca", since_ca or ca] if since else []
        return run(BINARY, "verify", WORK / "document", "--ca", ca, *options, status=0 if valid else 1)


def encode(data):
    return base64.b64encode(data).decode()


def flip(data, rng):
    at = rng.randrange(len(data))
    return data[:at] + bytes([data[at] ^ 1 << rng.randrange(8)]) + data[at + 1:]


def forge(checkpoint, entries, key):
    """Returns a consistent export of `entries`, as an attacker with the node's key can make it."""
    entries = [position.to_bytes(8, "big") + entry[8:] for position, entry in enumerate(entries)]
    words = checkpoint.split()
    words[3:5] = str(len(entries)), encode(verify.root_of([verify.read_entry(entry)[1] for entry in entries]))
    line = " ".join(words[:7])
    signature = f"signature {encode(key.sign(line.encode()))} {words[-1]}"
    return "\n".join([line, signature, *(f"entry {encode(entry)}" for entry in entries)])


def alter(entries, covered, kind, rng):
    """Returns the entries with an alteration among the first `covered`."""
    at = rng.randrange(1, covered - 1)
    before, entry, after = entries[:at], entries[at], entries[at + 1:]
    leaf, body = entry[:62 + entry[29]], entry[62 + entry[29]:]
    other = flip(body, rng)
    return before + {
        "value": [leaf[:-32] + verify.sha(other) + other, *after],
        "time": [entry[:17] + flip(entry[17:29], rng) + entry[29:], *after],
        "removal": after,
        "order": [after[0], entry, *after[1:]],
        "rollback": [],
        "fork": rng.choices(after, k=len(entries)),
        "unrecorded erasure": [leaf, *after],
    }[kind]


def test_proofs_and_1000_alterations(node, ca):
    db = node.create_database("proofs")
    db.fails("55000", CHECKPOINT)
    checkpoints = [db.value(TABLE, CHECKPOINT)]
    checkpoints += [db.value(f"INSERT INTO t VALUES ({i}, 'v{i}')", CHECKPOINT) for i in range(12)]
    proofs = []
    for size, later in enumerate(checkpoints, 1):
        for position, earlier in enumerate(checkpoints[:size]):
            (inclusion, consistency), = db.sql(f"SELECT aerolith.ledger_inclusion_proof({position}, '{later}'), "
                                               f"aerolith.ledger_consistency_proof('{earlier}', '{later}')")
            proofs += [(inclusion, None), (consistency, earlier)]
    for number, (proof, since) in enumerate(proofs):
        check(proof, ca, since, with_binary=number % STRIDE == 0)

    db.sql("UPDATE t SET v = 'new' WHERE id < 3", "DELETE FROM t WHERE id = 5")
    entries = [verify.decode(line.split()[1]) for line in export(db).splitlines()[2:]]
    key = load_pem_private_key(ca.with_name("node.key").read_bytes(), None)
    check(forge(checkpoints[-1], entries, key), ca, checkpoints[-1])
    rng = random.Random(1)
    kinds = ["value", "time", "removal", "order", "rollback", "fork", "unrecorded erasure", "proof", "proof", "proof"]
    for number, kind in enumerate(kinds * 100):
        if kind == "proof":
            text, since = rng.choice(proofs)
            words = text.split()
            word = rng.choice([words[2], words[4], words[8], *words[12 if since else 11:]])
            text = text.replace(word, encode(flip(verify.decode(word), rng)), 1)
        else:
            since = checkpoints[-1]
            text = forge(since, alter(entries, len(checkpoints), kind, rng), key)
        check(text, ca, since, valid=False, with_binary=number % STRIDE == 0)


def test_backdating_and_quorum(node, ca):
    db = node.create_database("backdating")
    since = db.value(TABLE, "INSERT INTO t VALUES (1, 'a')", CHECKPOINT)
    db.sql("INSERT INTO t VALUES (2, 'b')")
    assert "new since" in check(export(db), ca, since)
    run(sys.executable, EXAMPLE / "verify.py", WORK / "document", ca, WORK / "since")
    run(sys.executable, EXAMPLE / "verify.py", WORK / "document", ca, "--quorum", "2", status=1)
    entries = [verify.decode(line.split()[1]) for line in export(db).splitlines()[2:]]
    entries[2] = entries[2][:17] + entries[0][17:25] + entries[2][25:]
    key = load_pem_private_key(ca.with_name("node.key").read_bytes(), None)
    check(forge(since, entries, key), ca, since, valid=False)


def test_backup_before_sealing(node, ca):
    db = node.create_database("unsealed")
    place = f"'file://{WORK}/unsealed'"
    since = db.value(TABLE, "INSERT INTO t VALUES (1, 'a'), (2, 'a')", f"BACKUP CLUSTER TO {place}", CHECKPOINT)
    node.sql("DROP DATABASE unsealed WITH (FORCE)", f"RESTORE DATABASE unsealed FROM {place}")
    check(export(db), ca, since)
    entries = [verify.decode(line.split()[1]) for line in export(db).splitlines()[2:]]
    equal(len({entry[62 + entry[29]:][:16] for entry in entries}), 3)


def test_row_wider_than_a_signing_request(node, ca):
    db = node.create_database("wide")
    checkpoint = db.value(TABLE, "INSERT INTO t VALUES (1, repeat('x', 9000000)), (2, '')", CHECKPOINT)
    equal(verify.verify(checkpoint, ca.read_bytes())[1], 3)
    node.sql("DROP DATABASE wide WITH (FORCE)")


def test_kill_while_sealing_a_large_transaction(node, ca):
    db = node.create_database("interrupted")
    since = db.value(TABLE, TABLE.replace(" t ", " u "), CHECKPOINT)
    db.sql("DO $$BEGIN FOR i IN 1..300 LOOP INSERT INTO t VALUES (i, repeat('x', 60 * i)); "
           "INSERT INTO u VALUES (i); END LOOP; END$$", "UPDATE u SET v = '' WHERE id = 1")
    history = db.sql(HISTORY)
    node.sql("CREATE DATABASE uninterrupted TEMPLATE interrupted")
    expected = node.database("uninterrupted").value(CHECKPOINT)
    pause = node.data / "failpoints/ledger.batch_sealed"
    pause.parent.mkdir(exist_ok=True)
    pause.touch()
    with ThreadPoolExecutor() as pool:
        pool.submit(db.sql, CHECKPOINT)
        db.wait_for("SELECT max(done) BETWEEN 1 AND 599 FROM aerolith.jobs WHERE kind = 'ledger sealing' AND state = 'running'")
        node.kill()
    pause.unlink()
    node.start()
    equal(db.sql(HISTORY), history)
    equal(db.value(CHECKPOINT).split()[:5], expected.split()[:5])
    equal(db.value("BEGIN", "SELECT aerolith.ledger_erase('u', 'id', i::text, '') FROM generate_series(1, 3) i", "COMMIT",
                   "SELECT count(*) FROM u FOR SYSTEM_TIME ALL"), 297)
    check(export(db), ca, expected)
    for position in 0, 255, 256, 511, 512, 603:
        check(db.value(f"SELECT aerolith.ledger_inclusion_proof({position})"), ca, with_binary=False)
    for earlier in since, expected:
        check(db.value(f"SELECT aerolith.ledger_consistency_proof('{earlier}')"), ca, earlier, with_binary=False)
    node.sql("DROP DATABASE interrupted WITH (FORCE)", "DROP DATABASE uninterrupted WITH (FORCE)")


def test_cancel_job(*_):
    def cancel(kind, failpoint, start):
        pause = node.data / f"failpoints/ledger.{failpoint}"
        pause.parent.mkdir(exist_ok=True)
        pause.touch()
        with ThreadPoolExecutor() as pool:
            started = pool.submit(start)
            try:
                wait_until(lambda: pause.stat().st_size, failpoint)
                job = node.value(f"SELECT job FROM aerolith.jobs WHERE kind = 'ledger {kind}' AND state = 'running'")
                node.sql(f"CANCEL JOB {job}")
                node.wait_for(f"SELECT state = 'cancelled' FROM aerolith.jobs WHERE job = {job}")
            finally:
                pause.unlink()
            started.result()

    node = Node("--failpoints")
    configure(node, ledger_checkpoint_interval=0)
    node.sql("CREATE TABLE t AS SELECT repeat('x', 100000) FROM generate_series(1, 100)")
    convert = "ALTER TABLE t SET (ledger = 'updatable')"
    cancel("baseline", "rows_recorded", lambda: node.fails("57014", convert))
    equal(node.value("SELECT aerolith.ledger_table_id('t')"), None)
    node.sql(convert)
    cancel("sealing", "batch_sealed", lambda: node.fails("57014", CHECKPOINT))
    # The schedule continues after one of its jobs is cancelled.
    cancel("signing", "step_signed",
           lambda: configure(node, ledger_checkpoint_to=f"file://{WORK}/resumed", ledger_checkpoint_interval=1))
    wait_until(lambda: list(WORK.glob("resumed/*/*.checkpoint")), "a scheduled checkpoint")
    cancel("export", "exporting", lambda: node.fails("57014", "SELECT aerolith.ledger_export()"))
    check(export(node), node.data / "ledger/ca.crt", with_binary=False)
    node.stop()


def test_erasure_and_publishing(node, ca):
    db = node.create_database("erasure")
    db.sql(TABLE, "INSERT INTO t VALUES (1, 'secret'), (2, 'kept')", "UPDATE t SET v = v || '!'",
           f"SELECT aerolith.ledger_checkpoint('file://{WORK}/published')")
    published, = WORK.glob("published/*/*.checkpoint")
    assert "secret" in check(db.value("SELECT aerolith.ledger_inclusion_proof(1)"), ca)
    equal(db.value("SELECT aerolith.ledger_erase('t', 'id', '1', 'request 7')"), 3)
    assert "erased" in check(db.value("SELECT aerolith.ledger_inclusion_proof(1)"), ca)
    assert "erased      3" in check(export(db), ca, published.read_text())
    assert not any(b"secret" in verify.decode(line.split()[1]) for line in export(db).splitlines()[2:])


def test_concurrent_writers_and_checkpoints(node, ca):
    db = node.create_database("concurrent")
    since = db.value(TABLE, "INSERT INTO t VALUES (0, '')", CHECKPOINT)
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda statement: db.sql(*[statement] * 20), ["UPDATE t SET v = v || 'x'", CHECKPOINT] * 3))
    equal([len(row[1]) for row in db.sql(HISTORY)], list(range(61)))
    check(export(db), ca, since)


def test_statement_that_waited_for_a_new_ledger(node, _):
    db = node.create_database("waiting")
    db.sql("CREATE TABLE t AS SELECT 1 AS id")
    cursor = db.connect().cursor()
    cursor.execute("BEGIN; ALTER TABLE t SET (ledger = 'append_only')")
    with ThreadPoolExecutor() as pool:
        waiters = [pool.submit(db.fails, "42809", sql) for sql in ("ALTER TABLE t RESET (ledger)", "DELETE FROM t")]
        db.wait_for("SELECT count(*) FROM pg_locks WHERE NOT granted", 2)
        cursor.execute("COMMIT")
        for waiter in waiters:
            waiter.result()


def test_restart_and_copies(node, ca):
    db = node.create_database("original")
    since = db.value(TABLE, "INSERT INTO t VALUES (1, 'sealed')", CHECKPOINT)
    db.sql("BEGIN", "UPDATE t SET v = 'prepared'", "PREPARE TRANSACTION 'p'")
    db.sql("INSERT INTO t SELECT i, repeat('x', 300) FROM generate_series(2, 4500) i")
    node.kill()
    node.start()
    place = f"'file://{WORK}/backup'"
    history = db.sql(f"BACKUP CLUSTER TO {place}", "COMMIT PREPARED 'p'", f"BACKUP CLUSTER TO {place}", HISTORY)
    equal((len(history), history[-1][1]), (4501, "prepared"))
    equal(node.create_database("copied TEMPLATE original").database("copied").sql(HISTORY), history)
    node.sql("DROP DATABASE original WITH (FORCE)", f"RESTORE DATABASE original FROM {place}")
    equal(db.sql(HISTORY), history)
    other = Node()
    other.sql(f"RESTORE CLUSTER FROM {place}")
    equal(other.database("original").sql(HISTORY), history)
    check(export(other.database("original")), other.data / "ledger/ca.crt", since, since_ca=ca)
    other.kill()


def test_dump_starts_a_new_ledger(node, _):
    source, target = node.create_database("dumped"), node.create_database("loaded")
    source.sql(TABLE.replace("WITH", "PARTITION BY LIST (id) WITH"), "CREATE TABLE part PARTITION OF t DEFAULT",
               "INSERT INTO t VALUES (1, 'a')", "UPDATE t SET v = 'b'",
               "CREATE VIEW past AS SELECT v FROM t FOR SYSTEM_TIME BETWEEN 'epoch' AND 'infinity' x")
    run(PG_BIN / "psql", "-XvON_ERROR_STOP=1", target.conninfo, input=run(PG_BIN / "pg_dump", source.conninfo))
    equal(target.sql("TABLE past"), [("b",)])


def test_dropped_database_leaves_a_record(node, ca):
    first, second = node.create_database("first"), node.create_database("second")
    first.sql(TABLE, CHECKPOINT, "SET pgaudit.log = write", "INSERT INTO t VALUES (1, 'a')")
    node.sql("CREATE DATABASE twin TEMPLATE first")
    final = node.database("twin").value(CHECKPOINT).split()
    second.sql("DROP DATABASE first WITH (FORCE)")
    node.sql("DROP DATABASE second")
    equal(node.value("SELECT detail FROM aerolith.audit_log WHERE command = 'DROP LEDGER' AND object_name = 'first'"),
          "ledger {} size {} root {}".format(*final[2:5]))
    equal(node.sql("SELECT database, command, committed FROM aerolith.who_accessed"), [("first", "INSERT", 1)])
    check(export(node), ca)


def test_protection_from_drop_database(node, _):
    node.sql("CREATE USER keeper", "CREATE DATABASE kept OWNER keeper")
    db, owner = node.database("kept"), "SET ROLE keeper"
    retain, force = "ALTER TABLE t SET (ledger_retain_until = '{}')".format, "DROP DATABASE kept WITH (FORCE)"
    db.sql(owner, TABLE)
    db.fails("42501", owner, retain("9999-01-01"))
    db.sql(retain("2001-01-01"), "BEGIN", retain("9999-01-01"))
    node.fails("42501", owner, force)
    node.fails("2BP01", "DROP DATABASE kept")
    node.sql(force, "CREATE DATABASE kept")
    db.fails("22023", "CREATE TABLE t ()", retain("9999-01-01"))
    db.sql("ALTER TABLE t SET (ledger = append_only, ledger_retain_until = '9999-01-01')")
    for date in "9999-02-30", "9999-1-001", "infinity", "":
        db.fails("22023", retain(date))
    db.fails("42809", retain("9998-12-31"))
    db.fails("42809", "ALTER TABLE t RESET (ledger_retain_until)")
    db.sql(retain("9999-01-02"))
    assert "retained until 9999-01-02" in node.fails("55000", force)
    db.sql("CREATE TABLE child () INHERITS (t) WITH (ledger_retain_until = '9999-01-03')", "DROP TABLE t CASCADE")
    assert "retained until 9999-01-03" in node.fails("55000", force)


def test_concurrent_index_statements(node, _):
    db = node.create_database("indexed")
    statements = ["CREATE INDEX CONCURRENTLY i ON t (v)", "REINDEX INDEX CONCURRENTLY i", "DROP INDEX CONCURRENTLY i"]
    db.sql(TABLE, "INSERT INTO t VALUES (1, 'a'), (2, 'a')", *statements)
    db.fails("23505", failing := "CREATE UNIQUE INDEX CONCURRENTLY ON t (v)")
    equal({text for text, in db.sql("SELECT fields->>'4' FROM aerolith.ledger_entries() WHERE operation = 'define'")},
          {TABLE, *statements, failing})


def test_schedule_s3_key_rotation_and_point_in_time(*_):
    node, target = Node(), Node()
    ca, place = node.data / "ledger/ca.crt", f"file://{WORK}/archive"
    target.sql("SET pgaudit.log = 'all'")  # This record is older than the entries that the target will restore.
    node.sql(TABLE)
    configure(node, ledger_checkpoint_interval=1, ledger_checkpoint_to="s3://bucket/x", backup_to=place, archive_interval="1s")
    node.wait_for("SELECT value > 0 FROM aerolith.node_metrics WHERE name = 'ledger_checkpoint_failures'")
    node.wait_for("SELECT count(*) > 0 FROM aerolith.jobs WHERE kind = 'BACKUP' AND state = 'done'")
    Bucket.status = 200
    node.sql("INSERT INTO t VALUES (1, 'sealed')")
    since = wait_until(lambda: [text for text in Bucket.texts if text.split()[3] == "2"])[0]
    node.sql("INSERT INTO t VALUES (2, 'unsealed')")
    until = node.value("SELECT max(ledger_from) + '1ms' FROM t FOR SYSTEM_TIME ALL")
    node.wait_for(f"SELECT now() - interval '2ms' > '{until}'")
    covering, later = node.value(CHECKPOINT), node.value("DELETE FROM t", CHECKPOINT)
    node.sql(f"SELECT aerolith.set_master_key('command:echo {'ab' * 32}')", "SELECT aerolith.rotate_data_key()")
    node.wait_for("SELECT state FROM aerolith.encryption", "encrypted")
    check(export(node), ca, since)
    wait_until(lambda: node.sql(f"SHOW BACKUPS IN '{place}'")[0][5] > until)
    node.sql(f"RESTORE DATABASE postgres FROM '{place}' WITH (until = '{until}', new_db_name = 'past')")
    target.sql(f"RESTORE CLUSTER FROM '{place}' WITH (until = '{until}')")
    for restored, own_ca in (node.database("past"), ca), (target, target.data / "ledger/ca.crt"):
        check(export(restored), own_ca, covering, since_ca=ca)
        check(export(restored), own_ca, later, since_ca=ca, valid=False)
    equal(target.sql("SELECT position, command FROM aerolith.audit_log"), [(3, "SET")])
    node.kill()
    target.kill()


def test_shard_move_new_member_and_new_node_key(*_):
    cluster = Cluster(4)
    first, second = cluster.nodes[:2]
    ca = first.data / "cluster/ca.crt"
    since = first.value(TABLE.replace("(ledger", "(replicas = 3, sharding = 'hash', shards = 2, ledger"),
                        "INSERT INTO t VALUES (1, '')", CHECKPOINT)
    of_table = "WHERE relation = 't'::regclass ORDER BY start_key LIMIT 3"
    shard = first.value(f"SELECT shard_id FROM aerolith.shards {of_table}")
    holders = [node for node, in first.sql(f"SELECT node FROM aerolith.row_places {of_table}")]
    spare, = {1, 2, 3, 4} - set(holders)
    with ThreadPoolExecutor() as pool:
        move = pool.submit(first.sql, f"ALTER SHARD {shard} MOVE REPLICA FROM NODE {max(holders)} TO NODE {spare}")
        for _ in range(5):
            second.wait_for("UPDATE t SET v = v || 'x' RETURNING true")
            check(export(second), ca, since, with_binary=False)
        move.result()
    voter = first.value("SELECT max(node) FROM aerolith.nodes WHERE role = 'voter'")
    first.sql(f"ALTER NODE {voter} REMOVE")
    cluster.nodes[voter - 1].kill()
    first.wait_for(f"SELECT count(*) FROM aerolith.nodes WHERE role = 'voter' AND node <> {voter}", 3)
    second.stop()
    first.wait_for(CHECKPOINT + " IS NOT NULL")  # The former standby must sign.
    check(export(first), ca, since)
    for name in "node.key", "node.crt":
        (second.data / "cluster" / name).unlink()
    run(BINARY, "cert", "node", "--ca", WORK / f"test{first.port}", "--node", 2, "--out", second.data / "cluster")
    first.sql(f"SELECT aerolith.replace_node_key('{(second.data / 'cluster/node.crt').read_text()}')")
    second.start()
    second.wait_for("UPDATE t SET v = v || 'x' RETURNING true")
    check(second.value(f"SELECT aerolith.ledger_consistency_proof('{since}')"), ca, since)
    check(second.value(f"SELECT aerolith.ledger_inclusion_proof(1, '{since}')"), ca)
    equal([len(row[1]) for row in second.sql(HISTORY)], list(range(second.value("SELECT length(v) + 1 FROM t"))))
    cluster.kill()


def test_cluster(*_):
    cluster = Cluster(3)
    ca = cluster.nodes[0].data / "cluster/ca.crt"
    since = cluster.value(TABLE, "INSERT INTO t SELECT i, 'a' FROM generate_series(1, 100) i", CHECKPOINT)
    equal(since.count("signature"), 2)
    first, signature, _ = since.splitlines()
    check(f"{first}\n{signature}\n{signature}", ca, valid=False)
    cluster.sql("ALTER TABLE t SPLIT AT VALUES (50)")
    for node in cluster.nodes:
        node.sql("UPDATE t SET v = v || repeat('b', 300)")
    cluster.nodes[2].sql("SELECT aerolith.ledger_erase('t', 'id', '1', '')", "DELETE FROM t WHERE id = 2")
    cluster.leader().kill()
    cluster.wait_for(CHECKPOINT + " IS NOT NULL")
    for node in cluster.nodes:
        if node.process:
            equal(len(node.sql(HISTORY)), 396)
            check(export(node), ca, since)
    cluster.kill()


def test_placement(*_):
    cluster = Cluster(3)
    first, second = cluster.nodes[:2]
    ca, db = first.data / "cluster/ca.crt", first.create_database("placed")
    holders = "SELECT node FROM aerolith.row_places WHERE start_key::text LIKE '_xdffffff0%' AND placement <> ''"
    db.sql("ALTER NODE 2 SET (region = 'eu')", "ALTER NODE 3 SET (region = 'us')")

    def create():
        with contextlib.suppress(ObjectNotInPrerequisiteState):  # Node 2 is not accepting rows yet.
            return db.value(TABLE.replace("(ledger", "(placement = 'region=eu', ledger"), "SELECT true")

    def stores_a_version(node):
        node.sql("VACUUM FULL")
        with contextlib.suppress(FileNotFoundError):
            return any(salt in file.read_bytes() for file in node.data.rglob("*.sst") for salt in salts)

    wait_until(create)
    db.wait_for(holders + " AND relation = 't'::regclass", [(2,)])
    since = db.value("INSERT INTO t VALUES (1, 'a'), (2, 'b')", "UPDATE t SET v = 'c'", CHECKPOINT)
    entries = [verify.decode(line.split()[1]) for line in export(db).splitlines()[-6:]]
    salts = [entry[62 + entry[29]:][:16] for entry in entries]
    wait_until(lambda: stores_a_version(second))
    assert not stores_a_version(first)
    equal(db.value("SELECT aerolith.ledger_erase('t', 'id', '2', '')"), 3)
    history = db.sql(HISTORY)
    equal([row[1] for row in history], ["a", "c"])
    db.sql("ALTER TABLE t SET (placement = 'region=us')")
    db.wait_for(holders, [(3,)])
    equal(second.database("placed").sql(HISTORY), history)
    place = f"'file://{WORK}/placed'"
    db.sql("DROP TABLE t", f"BACKUP DATABASE placed TO {place}")
    first.sql("DROP DATABASE placed WITH (FORCE)")
    first.wait_for(holders, [])
    first.sql(f"RESTORE DATABASE placed FROM {place}")
    db.wait_for(holders, [(3,)])
    check(export(db), ca, since)
    cluster.kill()


def test_example(*_):
    assert "history before the earlier checkpoint has changed" in run(EXAMPLE / "run.sh", BINARY, free_port())


bucket = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Bucket)
threading.Thread(target=bucket.serve_forever, daemon=True).start()
os.environ.update(AWS_ACCESS_KEY_ID="id", AWS_SECRET_ACCESS_KEY="key", no_proxy="*",
                  AWS_ENDPOINT_URL=f"http://127.0.0.1:{bucket.server_port}")
standalone = Node("--write-memory", "1MB", "--failpoints")
configure(standalone, ledger_checkpoint_interval=0)
run_tests(standalone, standalone.data / "ledger/ca.crt")
