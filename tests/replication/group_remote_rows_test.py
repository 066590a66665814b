"""Tests SQL on a node of six that is not a member of the commit group that stores the rows."""
import itertools
import json
import re

from pipelines import *  # the tests of these four modules run first
from pushdown import *
from round_trips import *
from servers import BINARY, WORK, Cluster, Node, equal, run, run_tests, wait_until
from temporary_tables import *

ROWS = 1200
CONTENTS = "SELECT count(*), md5(string_agg(item::text, '' ORDER BY id)) FROM item"


def nodes_with_role(cluster, group, role):
    query = f"SELECT node FROM aerolith.replicas WHERE consensus_group = {group} AND role = '{role}' ORDER BY 1"
    return [cluster.nodes[number - 1] for number, in cluster.sql(query)]


def start_cluster():
    """Returns the cluster, a member of the group in which tables start, and a node outside that group."""
    cluster = Cluster(6, "--commit-groups=2")
    for node in cluster.nodes:
        node.wait_for("""SELECT count(*), count(DISTINCT node), bool_and(role = 'voter') FROM aerolith.replicas
            WHERE consensus_group > 1""", [(6, 6, True)])
    return cluster, nodes_with_role(cluster, 2, "voter")[0], nodes_with_role(cluster, 3, "voter")[-1]


def metric(cluster, node, name):
    number = cluster.nodes.index(node) + 1
    return node.value(f"SELECT sum(value) FROM aerolith.node_metrics WHERE node = {number} AND name = '{name}'")


def test_maintenance_sees_the_rows_that_a_member_has_just_written(cluster, member, outsider):
    reference = Node()
    for node in reference, outsider:
        node.sql("CREATE TABLE item (id int PRIMARY KEY, n int, tags int[], ends timestamptz)",
                 f"INSERT INTO item SELECT g, g, ARRAY[g % 7] FROM generate_series(1, {ROWS}) g")
    by_index, online = "SET enable_seqscan = off", "SET aerolith.min_online_alter_size = 0"
    for key, statements in enumerate([
        ["CREATE UNIQUE INDEX ON item (n)", by_index, "SELECT sum(n) FROM item WHERE n > 5"],
        ["CREATE INDEX CONCURRENTLY ON item USING gin (tags)", by_index, "SELECT sum(n) FROM item WHERE tags @> '{3}'"],
        ["VACUUM item", by_index, "SELECT sum(n) FROM item WHERE tags @> '{3}'"],
        ["ALTER TABLE item ALTER n TYPE numeric", CONTENTS],
        [online, "ALTER TABLE item ALTER n TYPE bigint", CONTENTS],
        ["ANALYZE item", "SELECT reltuples, pg_table_size(oid) > 0 FROM pg_class WHERE relname = 'item'"],
        ["DROP TABLE item", "UNDROP TABLE item", CONTENTS],
        ["BACKUP DATABASE postgres TO 'PLACE'"],
        ["BACKUP DATABASE postgres TO 'PLACE'", "DROP TABLE item", "RESTORE TABLE item FROM 'PLACE'", CONTENTS],
        ["ALTER TABLE item SET (ttl_expiration_expression = 'ends', ttl_pause = on)",
         "SELECT aerolith.expire_rows('item')"],
    ], ROWS + 1):
        results = []
        for writer, reader in (reference, reference), (member, outsider):
            writer.sql(f"INSERT INTO item VALUES ({key}, {key}, '{{3}}', '2000-01-01')")
            results.append(reader.sql(*(each.replace("PLACE", f"file://{WORK}/{reader.port}") for each in statements)))
        if statements[-1].startswith("SELECT"):
            equal(results[1], results[0])
    reference.kill()
    member.create_database("model").sql("CREATE TABLE item AS SELECT generate_series(1, 100) id")
    outsider.sql("CREATE DATABASE copy TEMPLATE model")
    equal(outsider.database("copy").value("SELECT sum(id) FROM item"), 5050)


def test_statements_make_no_call_for_each_row(cluster, member, outsider):
    outsider.sql("CREATE TABLE child (id int PRIMARY KEY, item int REFERENCES item DEFERRABLE, u int UNIQUE)",
                 "INSERT INTO child SELECT id, id, id FROM item", "ANALYZE child, item")
    for statement in [
        "INSERT INTO child SELECT -id, id, -id FROM item",
        "INSERT INTO child TABLE child ON CONFLICT (u) DO UPDATE SET item = NULL",
        "UPDATE child SET u = -u",
        "INSERT INTO child SELECT CASE id WHEN 1 THEN 0 ELSE id + 5000 END FROM item",
        "UPDATE item SET tags = '{9}'",
        "DELETE FROM child",
        "SELECT FROM item FOR UPDATE",
        "SELECT sum(n) FROM item JOIN child ON u = n",
        "SET CONSTRAINTS ALL DEFERRED; INSERT INTO child SELECT -id, id, -id FROM item; SET CONSTRAINTS ALL IMMEDIATE",
        "CREATE UNIQUE INDEX CONCURRENTLY ON child (item)",
    ]:
        # Heartbeats add frames in proportion to the duration, so the best of several runs counts.
        for attempt in itertools.count():
            before = metric(cluster, outsider, "peer_frames_sent")
            outsider.sql(*([statement] if "CONCURRENTLY" in statement else ["BEGIN", statement, "ROLLBACK"]))
            frames = metric(cluster, outsider, "peer_frames_sent") - before
            if frames < ROWS * 0.8:
                break
            assert attempt < 100, f"{frames} frames for {statement}"


def test_reads_at_a_safe_snapshot_are_reported_with_the_first_write(cluster, member, outsider):
    outsider.sql("CREATE TABLE rate AS SELECT 1 n", "CREATE TABLE bill (n int)")
    begin = "BEGIN ISOLATION LEVEL SERIALIZABLE; "
    for last in "COMMIT", "INSERT INTO rate VALUES (3); COMMIT":
        biller, reader = member.connect().cursor(), outsider.connect().cursor()
        biller.execute(begin + "INSERT INTO bill TABLE rate")
        reader.execute(begin + "TABLE bill")
        member.sql(begin + "UPDATE rate SET n = 2; COMMIT")
        biller.execute("COMMIT")
        try:
            reader.execute(last)
            equal(last, "COMMIT")
        except reader.connection.OperationalError as error:
            equal((error.pgcode, "INSERT" in last), ("40001", True))
        reader.connection.close()


def test_a_scan_runs_on_the_members(cluster, member, outsider):
    outsider.sql("CREATE TABLE fact AS SELECT generate_series(1, 30000) n", "ANALYZE fact")
    plan = str(outsider.sql("SET aerolith.distributed_setup_cost = 0", "EXPLAIN ANALYZE SELECT sum(n) FROM fact"))
    workers = {cluster.nodes[int(number) - 1] for number in re.findall(r"Node (\d): parts=[1-9]", plan)}
    assert workers and workers <= set(nodes_with_role(cluster, 2, "voter")), plan
    assert not re.search("This Node: parts=[1-9]", plan), plan


def test_vector_graphs_have_exactly_the_snapshot(cluster, member, outsider):
    nearest = "SELECT id FROM point ORDER BY v <-> '[100.2,0]' LIMIT 2"
    outsider.sql("CREATE EXTENSION vector", "CREATE TABLE point (id int PRIMARY KEY, v vector(2))",
                 f"INSERT INTO point SELECT n, ARRAY[n, 0] FROM generate_series(1, {ROWS}) n",
                 "CREATE INDEX ON point USING hnsw (v vector_l2_ops)")

    def search(node, query=nearest):
        return node.sql("SET enable_seqscan = off", "SET hnsw.ef_search = 12", query)

    def check(first, second):
        for node in outsider, member:
            equal(search(node), [(first,), (second,)])
            wait_until(lambda: "Method: graph" in str(search(node, f"EXPLAIN ANALYZE {nearest}")), "a graph")
            equal(search(node), [(first,), (second,)])

    check(100, 101)
    old = outsider.connect().cursor()
    old.execute(f"SET enable_seqscan = off; BEGIN ISOLATION LEVEL REPEATABLE READ; {nearest}")
    for key, node in enumerate(cluster.nodes, 1):
        node.sql(f"DELETE FROM point WHERE id IN (100, {key - 1}); UPDATE point SET v = '[100,0]' WHERE id = {key}")
        check(key, 101)
    old.execute(nearest)
    equal(old.fetchall(), [(100,), (101,)])
    old.connection.close()
    member.sql("ALTER TABLE point SET (replicas = 6)", "DELETE FROM point WHERE id = 101")
    member.wait_for("SELECT bool_and(state = 'complete') FROM aerolith.row_places WHERE relation::text ~ 'point'")
    check(6, 99)


def test_vector_lists_are_searched_where_they_are_stored(cluster, member, outsider):
    outsider.sql("CREATE EXTENSION IF NOT EXISTS vector", "CREATE TABLE spot (id int PRIMARY KEY, v vector(2))",
                 "CREATE INDEX ON spot USING ivfflat (v) WITH (lists = 20)",
                 "INSERT INTO spot SELECT n, ARRAY[n % 50, n / 50] FROM generate_series(1, 2000) n", "VACUUM spot")
    exact = ("SET enable_seqscan = off", "SET ivfflat.probes = 20")
    nearest = "SELECT id FROM spot ORDER BY v <-> '[7.1,3.2]' LIMIT 2"
    for node in outsider, member:
        equal(node.sql(*exact, nearest), [(157,), (207,)])
        plan = str(node.sql(*exact, f"EXPLAIN ANALYZE {nearest}"))
        # Reading the lists from here would take a trip for each.
        lists, trips = int(re.search(r"searched=(\d+)", plan)[1]), re.search(r"Round Trips: (\d+)", plan)
        assert "Method: lists" in plan and int(trips[1] if trips else 0) < 12 < lists, plan
    # The rest of the table is between the fetched rows, and takes no trip for each gap.
    plan = str(outsider.sql(*exact, f"EXPLAIN ANALYZE {nearest} OFFSET 1999"))
    assert "Method: table scan" in plan and int(re.search(r"Round Trips: (\d+)", plan)[1]) < 100, plan
    writer = outsider.connect().cursor()
    writer.execute("; ".join([*exact, "BEGIN", "INSERT INTO spot VALUES (0, '[7.1,3.2]')", "DELETE FROM spot WHERE id = 157", nearest]))
    equal(writer.fetchall(), [(0,), (207,)])
    writer.connection.close()


def test_large_rows_and_long_histories_move(cluster, member, outsider):
    big = "repeat('x', 17000000)"
    outsider.sql("CREATE TABLE big (id int PRIMARY KEY, t text STORAGE plain, j jsonb COMPRESSION none, k text)",
                 "CREATE INDEX ON big (id) INCLUDE (k)",
                 f"INSERT INTO big VALUES (1, {big}, jsonb_build_object('a', {big}, 'b', 1))",
                 "INSERT INTO big VALUES (2, repeat('x', 1900000))")
    outsider.fails("54000", f"INSERT INTO big (id, k) VALUES (3, {big})")
    equal(outsider.sql(f"SELECT t = j->>'a' AND t = {big}, j->'b' FROM big WHERE id = 1"), [(True, 1)])
    old = outsider.connect().cursor()
    old.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
    member.sql(*["UPDATE big SET t = t || 'y' WHERE id = 2"] * 10, "ALTER TABLE big SPLIT AT VALUES (2)")
    shards = dict(member.sql("SELECT consensus_group, shard_id FROM aerolith.shards WHERE relation = 'big'::regclass"))
    equal(sorted(shards), [2, 3])
    member.wait_for(f"SELECT count(finished) > 0 FROM aerolith.jobs WHERE target = 'shard {shards[3]} from group 2'")
    equal(member.value("SELECT length(t) FROM big WHERE id = 2"), 1_900_010)
    old.execute("SELECT length(t) FROM big WHERE id = 2")
    equal(old.fetchall(), [(1_900_000,)])


def test_receipts_come_from_the_group_that_has_logged_the_commit(cluster, member, outsider):
    outsider.sql("CREATE TABLE deed (id int PRIMARY KEY)", "CREATE ROLE notary",
                 "CREATE TABLE deeds (id int PRIMARY KEY) WITH (sharding = hash, shards = 2)",
                 "GRANT INSERT ON deeds TO notary")
    cursor = outsider.connect().cursor()

    def receipt(statement, call="aerolith.receipt()"):
        cursor.execute(statement)
        cursor.execute(f"SELECT {call}::text")
        (WORK / "receipt.json").write_text(text := cursor.fetchone()[0])
        assert "is valid" in run(BINARY, "verify", WORK / "receipt.json", "--ca", cluster.authority / "ca.crt")
        return json.loads(text)

    equal(receipt("COMMENT ON TABLE deed IS 'signed'")["group"], 1)
    own = receipt("INSERT INTO deed VALUES (1)")
    equal(own["entry"], receipt("SELECT", "aerolith.row_receipt('deed', 1)")["entry"])
    cursor.execute("SET ROLE notary")
    spread = receipt("INSERT INTO deeds SELECT generate_series(1, 20)")
    assert spread["group"] > 1 and spread["entry"] != own["entry"] and own["data"] and not spread.get("data"), spread


run_tests(*start_cluster())
