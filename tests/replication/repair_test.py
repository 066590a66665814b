"""Tests `aerolith cluster repair` on six nodes, after two of a commit group's three are lost."""
import shutil

from servers import BINARY, WORK, Cluster, Node, equal, run, run_tests, wait_until

HEALTHY = "SELECT bool_and(state IN ('healthy', 'vacant')) FROM aerolith.group_health"
NEW_ROWS = "SELECT sum(jsonb_array_length(body)), (SELECT count(*) FROM hashed), (SELECT count(*) FROM derived) FROM fresh"


def repair(node, *lost, status=0):
    return run(BINARY, "cluster", "repair", "--lost-nodes", ",".join(map(str, lost)), "--host", WORK, "--port", node.port,
               status=status)


def voters_of(cluster, group):
    return cluster.value(f"SELECT voters FROM aerolith.group_health WHERE consensus_group = {group}")


class DamagedCluster(Cluster):
    """The first commit group has the rows of `parent` and `note`. The second has `child` and the indexes of `note`."""

    def __init__(self):
        super().__init__(6, timeout_scale=3)
        self.wait_for("""SELECT count(*), count(DISTINCT node) FROM aerolith.group_health, unnest(voters) node
            WHERE consensus_group > 1 AND state = 'healthy' AND cardinality(voters) = 3""", [(6, 6)])
        self.wait_for("SELECT count(*) FROM aerolith.shards WHERE consensus_group = 3", 1)  # the spare indexes
        # The shard map is ahead of the handover, which cannot finish once group 2 is down.
        self.wait_for("SELECT bool_or(state = 'done') AND NOT bool_or(state = 'running') FROM aerolith.jobs "
                      "WHERE kind = 'shard move'")
        self.survivor, *self.lost = voters_of(self, 2)
        self.observer = self.nodes[voters_of(self, 3)[0] - 1]
        self.shop = self.observer.create_database("shop")
        self.shop.sql("CREATE TABLE parent (id int PRIMARY KEY)",
                      "CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent)",
                      "ALTER TABLE child SPLIT AT VALUES (1000)",
                      "CREATE TABLE note (id int PRIMARY KEY, topic int, tags int[])", "TRUNCATE note",
                      "CREATE INDEX by_topic ON note (topic)", "CREATE INDEX by_tags ON note USING gin (tags)",
                      "ALTER TABLE note SPLIT AT VALUES (1)", "CREATE ROLE plain")
        self.altered = self.observer.create_database("altered")
        self.altered.sql("CREATE TABLE rewritten AS SELECT 1 AS id", "CREATE TABLE required (id int PRIMARY KEY, n int)",
                        "INSERT INTO required VALUES (1, NULL), (2, 2), (3, -3)", "CREATE TABLE keyless AS TABLE required",
                        "CREATE MATERIALIZED VIEW total WITH (incremental) AS SELECT sum(n) FROM required")
        self.shop.wait_for("""SELECT relation::text, array_agg(consensus_group ORDER BY start_key) FROM aerolith.shards
            WHERE relation IN ('child'::regclass, 'note'::regclass) GROUP BY 1 ORDER BY 1""", [("child", [3, 2]), ("note", [3, 2])])
        self.shop.wait_for("SELECT array_agg(consensus_group) FROM aerolith.relation_groups WHERE relation = 'by_topic'::regclass", [([3],)])
        self.wait_for("SELECT count(*) FROM aerolith.jobs WHERE kind = 'shard move' AND state = 'running'", 0)
        self.insert(1, 100)

    def insert(self, first, last):
        self.shop.sql(f"""INSERT INTO parent SELECT generate_series({first}, {last});
            INSERT INTO child SELECT n, n FROM generate_series({first}, {last}) n;
            INSERT INTO note SELECT n, n, ARRAY[n] FROM generate_series({first}, {last}) n""")


def test_a_healthy_cluster_is_not_repaired(cluster):
    assert "is running" in repair(cluster.observer, *cluster.lost, status=1)
    assert "node 9 is not in the cluster" in repair(cluster.observer, 9, status=1)
    cluster.shop.fails("42501", "SET ROLE plain", "SELECT aerolith.repair_groups('{9}')")
    cluster.shop.fails("42501", "SET ROLE plain", "SELECT aerolith.check_relation('parent')")
    cluster.shop.fails("22023", "SELECT aerolith.repair_groups('{}')")
    cluster.shop.fails("54000", "BEGIN", "CREATE TABLE long (id text PRIMARY KEY)",
                       "ALTER TABLE long SPLIT AT VALUES (repeat('x', 2000))")


def test_the_survivor_misses_commits_and_two_nodes_are_lost(cluster):
    survivor = cluster.nodes[cluster.survivor - 1]
    survivor.database("shop").wait_for("SET read_from = local; SELECT count(*) FROM parent", 100)
    survivor.stop()
    cluster.observer.wait_for(f"SELECT connected FROM aerolith.nodes WHERE node = {cluster.survivor}", False)
    assert "loses no rows" in repair(cluster.observer, cluster.survivor, status=1)
    cluster.insert(101, 110)
    cluster.altered.sql("ALTER TABLE rewritten ALTER id TYPE bigint", "UPDATE required SET n = id", "UPDATE keyless SET n = id",
                        "ALTER TABLE required ALTER n SET NOT NULL, ADD CHECK (n > 0)", "ALTER TABLE keyless ADD CHECK (n > 0)",
                        "ALTER DATABASE altered SET role = plain", "ALTER DATABASE altered SET default_transaction_read_only = on")
    for number in cluster.lost:
        cluster.nodes[number - 1].kill()
    survivor.start(wait=False)
    survivor.wait_for("SELECT state FROM aerolith.group_health WHERE consensus_group = 2", "down")
    cluster.observer.wait_for("SELECT count(*) FROM aerolith.nodes WHERE connected", 4)
    cluster.leader().wait_for("SELECT count(*) FROM aerolith.nodes WHERE connected", 4)
    status = run(BINARY, "cluster", "status", "--host", WORK, "--port", cluster.observer.port)
    assert f"repair --lost-nodes {cluster.lost[0]},{cluster.lost[1]}" in status, status
    assert "or name it as lost too" in repair(cluster.observer, cluster.lost[0], status=1)


def test_new_tables_go_to_the_other_group(cluster):
    survivor = cluster.nodes[cluster.survivor - 1].database("shop")  # It has restarted, and knows no routes.
    survivor.sql("GRANT CREATE ON SCHEMA public TO plain", "SET ROLE plain",
                 "CREATE TABLE fresh (id serial PRIMARY KEY, body jsonb, n int UNIQUE)", "INSERT INTO fresh DEFAULT VALUES",
                 "TRUNCATE fresh",
                 """INSERT INTO fresh (body, n) SELECT jsonb_agg(md5(g::text)), g % 3 FROM generate_series(1, 9000) g
                    GROUP BY 2""", "CREATE INDEX ON fresh (n, id)", "ALTER TABLE fresh ALTER n TYPE bigint")
    cluster.shop.sql("CREATE TABLE hashed (id int PRIMARY KEY) WITH (sharding = hash, shards = 4)",
                     "INSERT INTO hashed SELECT generate_series(1, 50)", "CREATE TABLE derived AS TABLE hashed",
                     "CREATE TEMPORARY TABLE scratch AS TABLE hashed")
    equal(cluster.shop.sql(NEW_ROWS), [(9000, 50, 50)])


def test_the_repair_reports_what_is_missing(cluster):
    report = repair(cluster.observer, *cluster.lost, status=1)
    print(report)
    for line in ("Database shop", "table parent may lack", "index by_topic was rebuilt", "index by_tags was rebuilt",
                 "PROBLEM with foreign key child_parent_fkey of public.child", "has left 3 problems",
                 "table rewritten may lack rows of any age", "The invalid rows are (id) = (1), (3).", "rows are (ctid) = ((",
                 "view public.total is being recomputed"):
        assert line.replace("table ", "table public.").replace("index ", "index public.") in report, line
    cluster.altered.sql("SET role = none", "SET default_transaction_read_only = off", "UPDATE required SET n = id",
                        "DELETE FROM keyless WHERE n < 0")
    equal(cluster.shop.sql("SELECT (SELECT count(*) FROM parent), count(*) FROM child"), [(100, 110)])
    equal(cluster.shop.value("SET enable_seqscan = off", "SELECT count(*) FROM note WHERE topic > 90"), 10)
    cluster.shop.sql("INSERT INTO parent SELECT generate_series(101, 110)")
    report = repair(cluster.nodes[cluster.survivor - 1], *cluster.lost)
    assert "PROBLEM" not in report and "note may lack rows of any age" not in report, report


def test_the_lost_nodes_cannot_return(cluster):
    for number in cluster.lost:
        cluster.nodes[number - 1].start(wait=False)
    cluster.insert(111, 120)
    for number in cluster.lost:
        node = cluster.nodes[number - 1]
        wait_until(lambda: "has been removed from the cluster" in node.log.read_text(), "the rejection")
        node.kill()
        shutil.rmtree(node.data)


def test_the_repaired_cluster_tolerates_a_failure_and_is_backed_up(cluster):
    cluster.observer.wait_for(HEALTHY)
    cluster.observer.wait_for("SELECT count(*), min(fault_tolerance) FROM aerolith.nodes, aerolith.group_health WHERE consensus_group = 1", [(4, 1)])
    cluster.nodes[cluster.survivor - 1].kill()
    rows = "SELECT (SELECT count(*) FROM parent), count(*) FROM child"
    cluster.shop.wait_for(rows, [(120, 120)])
    cluster.observer.sql(f"BACKUP CLUSTER TO 'file://{WORK}/backup'")
    restored = Node()
    restored.sql(f"RESTORE CLUSTER FROM 'file://{WORK}/backup'")
    equal(restored.database("shop").sql(rows), [(120, 120)])
    equal(restored.database("shop").sql(NEW_ROWS), [(9000, 50, 50)])


run_tests(DamagedCluster())
