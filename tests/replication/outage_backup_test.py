"""Tests backups and the commit archive on six nodes, while a commit group is down and after it has returned."""
import contextlib
import urllib.request

from servers import WORK, Cluster, Node, equal, free_port, run_tests, wait_until

SCHEDULED, MANUAL = f"'file://{WORK}/scheduled'", f"'file://{WORK}/manual'"
COUNTS = "SELECT (SELECT count(*) FROM first), count(*) FROM second"
ARCHIVE = WORK / "scheduled" / "archive"


class WatchedNode(Node):
    def __init__(self, *options, start=True):
        self.http_port = free_port()
        super().__init__(*options, f"--http-port={self.http_port}", start=start)


class SplitCluster(Cluster):
    """The table `first` is in commit group 2, and the rows of `second` are in group 3, on the other three nodes."""

    node_class = WatchedNode

    def __init__(self):
        super().__init__(6, timeout_scale=3)
        self.wait_for("""SELECT count(*), count(DISTINCT node) FROM aerolith.group_health, unnest(voters) node
            WHERE consensus_group > 1 AND state = 'healthy' AND cardinality(voters) = 3""", [(6, 6)])
        self.wait_for("SELECT count(*) FROM aerolith.shards WHERE consensus_group = 3", 1)  # the spare indexes
        # The shard map is ahead of the handover, which cannot finish once group 2 is down.
        self.wait_for("SELECT bool_or(state = 'done') AND NOT bool_or(state = 'running') FROM aerolith.jobs "
                      "WHERE kind = 'shard move'")
        groups = self.sql("SELECT voters FROM aerolith.group_health WHERE consensus_group > 1 ORDER BY consensus_group")
        (self.survivor, *self.lost), (self.observer, *_) = ([self.nodes[n - 1] for n in voters] for voters, in groups)
        self.sql("CREATE TABLE first (id int PRIMARY KEY)", "INSERT INTO first SELECT generate_series(1, 5000)")
        for node in self.nodes:
            node.sql(f"ALTER SYSTEM SET aerolith.backup_to = {SCHEDULED}",
                     "ALTER SYSTEM SET aerolith.archive_interval = '200ms'", "SELECT pg_reload_conf()")
        self.sql(f"BACKUP CLUSTER TO {MANUAL}")
        self.await_archive()

    def await_archive(self):
        now = self.observer.value("SELECT now()")
        self.observer.sql("COMMENT ON TABLE first IS 'a later commit'")
        wait_until(lambda: ARCHIVE.exists() and any(row[5] > now for row in self.observer.sql(f"SHOW BACKUPS IN {SCHEDULED}")))


@contextlib.contextmanager
def new_node():
    node = Node()
    yield node
    node.kill()


def warnings_of(database, statement):
    with contextlib.closing(database.connect()) as connection:
        connection.cursor().execute(statement)
        return "".join(connection.notices)


def test_a_group_goes_down(cluster):
    for node in cluster.lost:
        node.kill()
    for node in cluster.observer, cluster.leader():
        node.wait_for("SELECT state FROM aerolith.group_health WHERE consensus_group = 2", "down")
    with urllib.request.urlopen(f"http://127.0.0.1:{cluster.observer.http_port}/ready") as answer:
        equal(answer.read(), b"ready\ncommit group 2 is down\n")
    cluster.observer.sql("CREATE TABLE second (id int PRIMARY KEY)", "INSERT INTO second SELECT generate_series(1, 10)")
    cluster.observer.create_database("other").sql("CREATE TABLE third AS SELECT 3 AS id")


def test_a_backup_has_the_rows_of_the_survivor(cluster):
    assert "can lack commits: first.\n" in warnings_of(cluster.observer, f"BACKUP CLUSTER TO {MANUAL} WITH (keep = 1)")
    equal([row[6] for row in cluster.observer.sql(f"SHOW BACKUPS IN {MANUAL}")], ["CLUSTER", "CLUSTER (incomplete)"])
    with new_node() as node:
        assert "accept_incomplete" in node.fails("55000", f"RESTORE CLUSTER FROM {MANUAL}")
        assert "can lack commits: first. Run" in warnings_of(node, f"RESTORE CLUSTER FROM {MANUAL} WITH (accept_incomplete)")
        equal(node.sql(COUNTS), [(5000, 10)])
        node.fails("55000", f"RESTORE TABLE first AS copy FROM {MANUAL}")
        node.fails("55000", f"RESTORE DATABASE postgres FROM {MANUAL} WITH (new_db_name = 'copy')")
        equal(node.value(f"RESTORE TABLE second AS copy FROM {MANUAL}", "SELECT count(*) FROM copy"), 10)
        node.sql(f"RESTORE DATABASE other FROM {MANUAL} WITH (new_db_name = 'copy')")
        equal(node.database("copy").value("TABLE third"), 3)


def test_the_archive_continues_across_a_failover(cluster):
    cluster.observer.sql("DELETE FROM second WHERE id > 7")
    cluster.during_outage = cluster.observer.value("SELECT now()")
    successor = cluster.observer.value("SELECT node FROM aerolith.nodes WHERE connected AND role = 'voter' AND NOT is_leader")
    cluster.observer.wait_for(f"SELECT aerolith.transfer_leadership({successor})")
    cluster.observer.sql("INSERT INTO second SELECT generate_series(11, 20)")
    with new_node() as node:
        def has_last_commit():
            with contextlib.suppress(Exception):
                return node.value("BEGIN", f"RESTORE TABLE second FROM {SCHEDULED}", "SELECT count(*) FROM second") == 17

        wait_until(has_last_commit)
    with new_node() as node:
        hint = node.fails("55000", f"RESTORE CLUSTER FROM {SCHEDULED}")
        node.sql(f"RESTORE CLUSTER FROM {SCHEDULED} {hint[hint.index('WITH (until'):hint.rindex(')') + 1]}")
        equal(node.value("SELECT count(*) FROM first"), 5000)
    with new_node() as node:
        node.sql(f"RESTORE CLUSTER FROM {SCHEDULED} WITH (accept_incomplete)")
        equal(node.sql(COUNTS), [(5000, 17)])


def test_the_archive_is_complete_once_the_group_is_back(cluster):
    for node in cluster.lost:
        node.start()
    cluster.observer.wait_for("DELETE FROM first WHERE id = 1", [])
    cluster.await_archive()
    for options, counts in ("", (4999, 17)), (f"WITH (until = '{cluster.during_outage}')", (5000, 7)):
        with new_node() as node:
            equal(warnings_of(node, f"RESTORE CLUSTER FROM {SCHEDULED} {options}"), "")
            equal(node.sql(COUNTS), [counts])
    cluster.observer.sql(f"BACKUP CLUSTER TO {MANUAL} WITH (keep = 1)")
    equal([row[6] for row in cluster.observer.sql(f"SHOW BACKUPS IN {MANUAL}")], ["CLUSTER"])


def test_rows_without_a_survivor_come_from_the_previous_backup(cluster):
    cluster.observer.sql("CREATE TABLE solo (id int PRIMARY KEY) WITH (replicas = 1, sharding = hash, shards = 6)",
                         "INSERT INTO solo SELECT generate_series(1, 90)", "CREATE DATABASE books")
    cluster.observer.wait_for("SELECT count(DISTINCT node), bool_and(state = 'complete') FROM aerolith.row_places WHERE replicas = 1", [(6, True)])
    cluster.observer.database("books").sql("CREATE TABLE entry (id int PRIMARY KEY) WITH (ledger = 'updatable')",
                                           "INSERT INTO entry VALUES (1)", "SELECT aerolith.ledger_checkpoint()")
    cluster.observer.sql(f"BACKUP CLUSTER TO {MANUAL}")
    for node in cluster.lost:
        node.kill()
    for node in cluster.observer, cluster.leader():
        node.wait_for("SELECT count(*) FROM aerolith.group_health WHERE state = 'down'", 3)
    warning = warnings_of(cluster.observer, f"BACKUP CLUSTER TO {MANUAL}")
    assert "the audit log can lack" in warning and "no rows" not in warning, warning
    with new_node() as node:
        equal(node.value(f"RESTORE TABLE solo FROM {MANUAL} WITH (accept_incomplete)", "SELECT count(*) FROM solo"), 90)
        assert "audit log" in node.fails("55000", f"RESTORE DATABASE books FROM {MANUAL} WITH (new_db_name = 'copy')")
    assert "no rows at all for shards of these: solo." in warnings_of(cluster.observer, f"BACKUP CLUSTER TO {MANUAL} WITH (full)")


run_tests(SplitCluster())
