"""The cold tier, partition policies, continuous aggregates and COPY with S3.

AEROLITH_NODES and AEROLITH_KILLS set the size of the cluster and the length of test_kills. See bucket.py for a real S3 server.
"""

import concurrent.futures
import contextlib
import os
import random
from pathlib import Path

import psycopg2
from bucket import Bucket
from byzantine import armed
from servers import (BINARY, PG_BIN, WORK, TrustingCluster, TrustingNode, equal, free_port, is_failover_error, run, run_tests,
                     wait_until)

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
NODES, KILLS = int(os.environ.get("AEROLITH_NODES", 3)), int(os.environ.get("AEROLITH_KILLS", 2))
BUCKET = Bucket(SEED)
DAYS = [f"m_2020010{day}" for day in (1, 2, 3)]
COLD = "SELECT count(*) FROM aerolith.cold_partitions()"


def locate(location, *nodes):
    for node in nodes:
        node.sql(f"ALTER SYSTEM SET aerolith.cold_location = '{location}'", "SELECT pg_reload_conf()")
        node.wait_for("SHOW aerolith.cold_location", location)


def create(db, name):
    """Returns a new database whose table m has three days of rows."""
    db = db.create_database(name)
    db.sql("CREATE EXTENSION timescaledb; CREATE TYPE mood AS ENUM ('sad', 'ok')",
           """CREATE TABLE m (at timestamptz, id int, v numeric, f float8, s text, feels mood, grid int[], doc jsonb,
              PRIMARY KEY (id, at)); SELECT create_hypertable('m', by_range('at', interval '1 day'))""",
           """INSERT INTO m SELECT timestamptz '2020-01-01Z' + g * interval '14.4 min', g, g / 8.0, CASE g WHEN 7 THEN 'NaN' ELSE g::float8 END,
              CASE g WHEN 9 THEN repeat('long', 50000) ELSE 'row ' || nullif(g, 8) END, 'ok', ARRAY[[g, NULL]], to_jsonb(g)
              FROM generate_series(0, 299) g""")
    return db


def freeze(db, *partitions):
    db.sql(*(f"SELECT aerolith.freeze_partition('{each}')" for each in partitions or DAYS))


def rows(db, source="m"):
    return db.sql(f"SELECT md5(r::text) FROM {source} r ORDER BY 1")


def sweep(node):
    def attempt():
        with contextlib.suppress(psycopg2.errors.LockNotAvailable):
            return node.sql("SELECT aerolith.sweep_cold_objects()")

    wait_until(attempt, "the sweep")


def test_cold_and_warm_rows_are_equal(node):
    db = create(node, "equal")
    db.sql("CREATE TABLE warm (LIKE m INCLUDING ALL); INSERT INTO warm TABLE m")
    for change in ["SELECT FROM {}", "UPDATE {} SET v = 0 WHERE id = 150", "DELETE FROM {} WHERE id % 50 = 1",
                   "INSERT INTO {} VALUES ('2020-01-01Z', 0), ('2020-01-01Z', -1) ON CONFLICT DO NOTHING",
                   "UPDATE {} SET at = at + interval '1 day' WHERE id = 5", "BEGIN; DELETE FROM {}; ROLLBACK",
                   "MERGE INTO {} t USING (VALUES (20)) s (id) ON t.id = s.id WHEN MATCHED THEN UPDATE SET s = 'merged'",
                   "ALTER TABLE {} RENAME s TO note", "ALTER TABLE {} ADD s int DEFAULT 4", "ALTER TABLE {} DROP doc",
                   "ALTER TABLE {} ALTER id TYPE int8", "ALTER TABLE {} ALTER note TYPE varchar", "CREATE INDEX ON {} (f)",
                   "REINDEX TABLE {}", "VACUUM FULL ANALYZE {}", "SELECT FROM {} WHERE id = 3 FOR UPDATE", "TRUNCATE {}"]:
        freeze(db)
        db.sql(change.format("m"), change.format("warm"))
        for condition in ["true", "id = 250", "f > 298", "at >= '2020-01-02 12:00Z' AND v < 30"]:
            actual, expected = (rows(db, f"(SELECT * FROM {table} WHERE {condition})") for table in ("m", "warm"))
            assert actual == expected, (change, condition)


def test_only_needed_partitions_are_read_or_thawed(node):
    db = create(node, "needed")
    freeze(db)
    equal(str(db.sql("EXPLAIN SELECT * FROM m WHERE at < '2020-01-02Z'")).count("Cold Scan"), 1)
    db.sql("UPDATE m SET v = 1 WHERE id = -5", "INSERT INTO m VALUES ('2020-01-04Z', 1)")
    equal(db.value(COLD), 3)
    db.sql("UPDATE m SET v = 1 WHERE id = 150")
    equal(db.value(COLD), 2)
    db.fails("23505", "INSERT INTO m VALUES ('2020-01-01Z', 0)")
    db.fails("23514", "ALTER TABLE m ADD CHECK (id <> 3)")
    db.fails("23502", "ALTER TABLE m ALTER s SET NOT NULL")
    db.fails("55000", "CREATE UNIQUE INDEX ON m (at, v)")
    db.sql("CREATE TABLE known (id int PRIMARY KEY); INSERT INTO known SELECT generate_series(0, 299)",
           "ALTER TABLE m ADD FOREIGN KEY (id) REFERENCES known")
    db.fails("23503", "DELETE FROM known WHERE id = 3")
    db.sql("INSERT INTO known VALUES (-1)", "DELETE FROM known WHERE id = -1")
    equal(db.value(COLD), 2)
    db.sql("ALTER TABLE m DROP CONSTRAINT m_id_fkey, ADD FOREIGN KEY (id) REFERENCES known ON DELETE CASCADE",
           "DELETE FROM known WHERE id = 3")
    equal((db.value(COLD), db.value("SELECT count(*) FROM m WHERE id < 5")), (1, 5))


def test_snapshots_and_concurrent_writes(node):
    db = create(node, "snapshots")
    before = rows(db)
    with contextlib.closing(db.connect()) as reader, concurrent.futures.ThreadPoolExecutor() as pool:
        reader.cursor().execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM pg_class LIMIT 1")
        with armed(node, "cold.objects_written") as pause:
            moving = pool.submit(freeze, db, DAYS[0])
            wait_until(lambda: pause.stat().st_size, "the upload")
            db.sql("DELETE FROM m WHERE id = 1")
        moving.result()
        equal((db.value(COLD), db.value("SELECT count(*) FROM m")), (1, 299))
        cursor = reader.cursor()
        try:
            cursor.execute("SELECT md5(m::text) FROM m ORDER BY 1")
            equal(cursor.fetchall(), before)
        except psycopg2.errors.SerializationFailure:
            pass


def test_privileges(node):
    db = create(node, "privileges")
    db.sql("CREATE ROLE clerk LOGIN; GRANT SELECT (id, s, at), INSERT ON m TO clerk; ALTER TABLE m ENABLE ROW LEVEL SECURITY",
           "CREATE POLICY low ON m USING (id < 3); CREATE POLICY hidden ON m USING (aerolith.mask(s, 'x'))")
    freeze(db)
    clerk = node.database("privileges", "clerk")
    equal(clerk.sql("SELECT id, s FROM m WHERE id > 0 ORDER BY id"), [(1, "x"), (2, "x")])
    equal((clerk.value("SELECT count(*) FROM m WHERE s = 'row 1'"), clerk.value(COLD)), (0, 0))
    for statement in ["SELECT v FROM m", f"TABLE {DAYS[0]}", f"SELECT aerolith.thaw_partition('{DAYS[0]}')",
                      "SELECT aerolith.sweep_cold_objects()", "COPY (SELECT 1) TO 's3://test/one'"]:
        clerk.fails("42501", statement)
    clerk.sql("INSERT INTO m VALUES ('2020-01-01Z', -1)")
    equal(db.value(COLD), 2)


def test_lost_and_corrupt_objects(node):
    db = create(node, "lost")
    before, known = rows(db), set(BUCKET.keys("cold"))
    freeze(db, DAYS[1])
    db.sql(f"BACKUP DATABASE lost TO 'file://{WORK}/backups'")
    key, = set(BUCKET.keys("cold")) - known
    for method, state in [("PUT", "XX001"), ("DELETE", "58P01")]:
        BUCKET.request(method, key, "PAR1")
        for statement in ["SELECT count(*) FROM m", "INSERT INTO m VALUES ('2020-01-02Z', -1)"]:
            assert DAYS[1] in db.fails(state, statement)
        equal(db.value("SELECT count(*) FROM m WHERE at < '2020-01-02Z'"), 100)
    node.sql(f"VERIFY BACKUP IN 'file://{WORK}/backups'", "DROP DATABASE lost WITH (FORCE)", f"RESTORE DATABASE lost FROM 'file://{WORK}/backups'")
    equal(rows(db), before)


def test_clones_and_dumps(node):
    db = create(node, "original")
    before = rows(db)
    freeze(db)
    dumped = node.create_database("dumped")
    run(PG_BIN / "psql", "-XvON_ERROR_STOP=1", dumped.conninfo, input=run(PG_BIN / "pg_dump", db.conninfo))
    node.sql("CREATE DATABASE cloned TEMPLATE original", "DROP DATABASE original WITH (FORCE)")
    sweep(node)
    for other in (dumped, node.database("cloned")):
        equal(rows(other), before)
        other.sql("INSERT INTO m VALUES ('2020-01-01Z', -1), ('2021-01-01Z', -1)")


def test_undrop_and_restore_table(node):
    db = create(node, "undropped")
    db.sql("ALTER TABLE m ADD exact numeric(3, 1), ADD late timestamp", "UPDATE m SET exact = 'NaN' WHERE id = 1",
           "UPDATE m SET late = '294276-01-01' WHERE id = 101")
    before = rows(db)
    freeze(db)
    equal(rows(db), before)
    db.fails("55000", "SELECT ctid FROM m")
    db.sql(f"BACKUP TABLE m TO 'file://{WORK}/table'")
    for revival in ["UNDROP TABLE m", f"RESTORE TABLE m FROM 'file://{WORK}/table'"]:
        db.sql("DROP TABLE m", revival)
        equal(rows(db), before)


def test_encryption(_):
    (WORK / "key").write_text(os.urandom(32).hex())
    (WORK / "key").chmod(0o600)
    node = TrustingNode("--master-key", f"file:{WORK}/key")
    locate(f"file://{WORK}/encrypted", node)
    db = create(node, "encrypted")
    before = rows(db)
    freeze(db)
    equal([b"PAR1" in file.read_bytes() for file in WORK.glob("encrypted/*/*")], [False] * 3)
    equal(rows(db), before)
    node.kill()


def test_policies_keep_continuous_aggregates(node):
    db = create(node, "policies")
    db.sql("""CREATE MATERIALIZED VIEW daily WITH (timescaledb.continuous) AS
              SELECT time_bucket('1 day', at) AS day, count(*), sum(v), last(id, at) FROM m GROUP BY 1""",
           "CALL refresh_continuous_aggregate('daily', NULL, NULL)")
    before = rows(db, "daily")
    db.sql("INSERT INTO m VALUES (now(), 1)", "SELECT add_tiering_policy('m', interval '30 days')")
    db.wait_for(COLD, 3)
    db.fails("0A000", "SELECT drop_chunks('m', newer_than => timestamptz '2020-01-02Z')")
    db.sql("DELETE FROM m WHERE at > '2021-01-01Z'", "SELECT drop_chunks('m', older_than => timestamptz '2020-01-03Z')",
           "CALL refresh_continuous_aggregate('daily', NULL, NULL)")
    equal((db.value("SELECT count(*) FROM m"), rows(db, "daily")), (100, before))
    db.sql("DELETE FROM m WHERE id = 299", "CALL refresh_continuous_aggregate('daily', NULL, NULL)")
    equal(db.sql("SELECT count, last FROM daily ORDER BY day"), [(100, 99), (100, 199), (99, 298)])
    db.sql("SELECT add_retention_policy('m', interval '30 days')")
    db.wait_for("SELECT count(*) FROM m", 0)
    equal(db.value("CALL refresh_continuous_aggregate('daily', NULL, NULL)", "SELECT sum(count) FROM daily"), 299)
    db.fails("55000", "REFRESH MATERIALIZED VIEW daily")


def test_copy_with_s3(node):
    node.sql("CREATE TABLE copied (n int, t text)")
    for name, options, count in [("empty", "text", 0), ("a b.csv.gz", "csv", 10), ("one.parquet", "parquet", 10), ("parts", "binary", 9000)]:
        query = f"(SELECT g AS n, repeat(g::text, 250) AS t FROM generate_series(1, {count}) g)"
        node.sql("TRUNCATE copied", *(f"COPY {each} 's3://test/{name}' (FORMAT {options})" for each in (f"{query} TO", "copied FROM")))
        equal(rows(node, "copied"), rows(node, query))
    node.fails("22012", "COPY (SELECT 1 / (g - 5) FROM generate_series(1, 9) g) TO 's3://test/failed'")
    node.fails("58P01", "COPY copied FROM 's3://test/failed'")


def test_subscriptions_create_and_thaw_partitions(node):
    source, target = create(node, "source"), create(node, "target")
    freeze(target)
    source.sql("CREATE PUBLICATION p FOR TABLE m WITH (publish_via_partition_root)", "SELECT pg_create_logical_replication_slot('s', 'pgoutput')")
    target.sql(f"CREATE SUBSCRIPTION s CONNECTION '{source.conninfo}' PUBLICATION p WITH (create_slot = false, copy_data = false)")
    freeze(source)
    source.sql("UPDATE m SET v = 0 WHERE id = 5", "INSERT INTO m VALUES ('2020-01-02Z', -1), ('2021-01-01Z', -1)", "DELETE FROM m WHERE id = 250")
    target.wait_for("SELECT md5(m::text) FROM m ORDER BY 1", rows(source))
    target.sql("DROP SUBSCRIPTION s")


def check_concurrent_arrivals(cluster):
    cluster.sql("CREATE EXTENSION hll; CREATE TABLE tick (n int) PARTITION BY RANGE (n) WITH (partition_interval = 10)")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        inserts = [f"INSERT INTO tick VALUES ({n})" for n in range(0, 50, 5)]
        list(pool.map(lambda node: node.sql(*inserts), cluster.nodes))
    for node in cluster.nodes:
        equal(node.sql("SELECT count(*), count(DISTINCT tableoid), approx_count_distinct(n), #hll_add_agg(hll_hash_integer(n)) FROM tick"),
              [(10 * NODES, 5, 10, 10)])


def test_kills(_):
    print("seed", SEED)
    dice, cluster = random.Random(SEED), TrustingCluster(NODES, "--failpoints", "--no-history", timeout_scale=3)
    check_concurrent_arrivals(cluster)
    locate("s3://test/kills", *cluster.nodes)
    db = create(cluster, "kills")
    expected = rows(db)

    def move(node, how, day):
        try:
            return node.database("kills").sql(f"SELECT aerolith.{how}_partition('{day}')")
        except psycopg2.Error as error:
            assert is_failover_error(error) or error.pgcode == "58030", error

    with concurrent.futures.ThreadPoolExecutor() as pool:
        for kill in range(KILLS):
            BUCKET.failures = 0.2
            mover, day = dice.choice(cluster.nodes), DAYS[kill // 2 % 3]
            victim = dice.choice([mover, cluster.leader()])
            how, undo, failpoint = [("freeze", "thaw", "cold.objects_written"), ("thaw", "freeze", "cold.rows_thawed")][kill % 2]
            wait_until(lambda: move(mover, undo, day), undo)
            with armed(mover, failpoint) as pause:
                moving = pool.submit(move, mover, how, day)
                wait_until(lambda: pause.stat().st_size or moving.done(), failpoint)
                if dice.random() < 0.5:
                    pause.unlink()  # The kill then races with the commit.
                    pause.touch()
                victim.kill()
            moving.result()
            victim.start()
            BUCKET.failures = 0
            for node in cluster.nodes:
                node.database("kills").wait_for("SELECT md5(m::text) FROM m ORDER BY 1", expected)
    freeze(db)
    objects = db.value("SELECT sum(objects) FROM aerolith.cold_partitions()")
    wait_until(lambda: sweep(cluster) or len(BUCKET.keys("kills")) == objects, "the deletion of unused objects")
    equal(rows(db), expected)
    db.sql("DROP TABLE m")
    wait_until(lambda: sweep(cluster) or not BUCKET.keys("kills"), "the deletion of all objects")
    cluster.kill()


def test_example(_):
    run(Path(__file__).parents[2] / "examples/metrics/run.sh", BINARY, free_port(), WORK / "plot.svg")
    equal((WORK / "plot.svg").read_text().count("<polyline"), 3)


server = TrustingNode("--failpoints")
locate("s3://test/cold", server)
run_tests(server)
