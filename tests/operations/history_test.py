"""Tests aerolith.metric_history and aerolith.statement_history; see docs/operations/history.md."""

import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import TrustingCluster, TrustingNode, equal, run_tests
from skewed_node import SkewedNode

METRICS = """commits_per_second connections cpu_usage disk_free_bytes disk_used_bytes errors_per_second
    latency_p50_seconds latency_p99_seconds memory_bytes replication_lag_seconds statements_per_second""".split()
# A node that stops has one second, times this scale, to commit its history.
LONG_TIMEOUTS = "--timeout-scale=20"
SLOW = "SELECT count(pg_sleep(0.2)) FROM shop.sale WHERE id = 4711 AND note <> 'card 1234'"
OF_SLOW = "FROM aerolith.statement_history WHERE query LIKE '%pg_sleep%sale%'"


def test_a_node_keeps_its_history_across_a_restart(_):
    node = TrustingNode(LONG_TIMEOUTS, "-c", "aerolith.monitoring_write_interval=30min")
    node.sql("SELECT pg_sleep(0.1) AS before_the_stop")
    node.stop()
    node.start()
    assert node.value("SELECT max_ms >= 100 FROM aerolith.statement_history WHERE query LIKE '%before_the_stop'")
    assert node.value("SELECT min(time) < pg_postmaster_start_time() FROM aerolith.metric_history")

    node.sql("SELECT aerolith.set_cluster_setting('aerolith.monitoring_retention', '0')")
    node.wait_for("SELECT count(*) FROM aerolith.metric_history", 0)
    equal(node.sql("SELECT * FROM aerolith.statement_history"), [])
    node.kill()


def test_the_history_becomes_coarser_and_expires(_):
    day = 86400
    noon = int(day / 2 - time.time()) % day
    node = SkewedNode(LONG_TIMEOUTS, "-c", "aerolith.monitoring_write_interval=1s", skew=noon)
    node.sql("CREATE TABLE t AS SELECT 1 AS id", "SELECT pg_sleep(0.01) FROM t", "SELECT pg_sleep(1) AS slowest FROM t")
    slowest = """SELECT query LIKE '%AS slowest%' AND plan LIKE '%Scan on t%' FROM aerolith.statement_history
        WHERE time >= current_date - {0} AND time < current_date - {0} + 1 AND query LIKE '%FROM t'
        ORDER BY max_ms DESC LIMIT 1"""
    aligned = """SELECT bool_and(extract(epoch FROM time) % {} = 0) FROM aerolith.metric_history
        WHERE time < current_date - {} + 1"""

    def restart(days):
        node.stop()
        node.set_skew(noon + days * day)
        node.start()

    for days, step in [(1, 300), (29, 7200)]:
        restart(days)
        node.wait_for(aligned.format(step, days))
        equal(node.value(slowest.format(days)), True)
    restart(32)
    equal(node.value(slowest.format(32)), None)
    node.kill()


def test_a_plan_has_no_constants_and_a_bounded_size(_):
    node = TrustingNode()
    node.sql("CREATE TABLE t (id int PRIMARY KEY, doc jsonb, x xml, n float8)",
             "INSERT INTO t VALUES (1, '{}', '<a/>', 0)")
    doubling = "SELECT n FROM t"
    for _ in range(60):
        doubling = f"SELECT n + n AS n FROM ({doubling} OFFSET 0) s"
    node.sql("CREATE ROLE someone PASSWORD 'secret'",
             "PREPARE p (text) AS SELECT pg_sleep(0.05) FROM t WHERE doc->>'secret' IS DISTINCT FROM $1",
             "EXECUTE p ('secret')",
             """SELECT pg_sleep(0.05) FROM t WHERE json_value(doc, '$.secret' DEFAULT 'secret' ON EMPTY) <> 'secrets'
                AND xmlelement(name a, 'secret', x)::text <> ALL (ARRAY['secret'])""",
             f"SELECT pg_sleep(0.05) FROM ({doubling}) s WHERE n < random() + 1")
    node.wait_for("SELECT count(*) FROM aerolith.statement_history WHERE query ~ 'pg_sleep' AND plan ~ 'Filter'", 3)
    assert "secret" not in str(node.sql("SELECT * FROM aerolith.statement_history"))
    node.kill()


def test_every_node_shows_the_metrics_of_all(cluster):
    other = cluster.nodes[1].create_database("other")
    for node in cluster.nodes:
        node.wait_for("SELECT count(DISTINCT (node, metric)) FROM aerolith.metric_history", 3 * len(METRICS))
    rows = other.sql("SELECT metric, max(value) FROM aerolith.metric_history GROUP BY 1 ORDER BY 1")
    equal([metric for metric, _ in rows], METRICS)
    for metric, highest in rows:
        assert highest > 0 or metric in ("connections", "errors_per_second", "replication_lag_seconds"), metric


def test_a_role_sees_its_own_statements(cluster):
    cluster.sql("CREATE ROLE app LOGIN; CREATE ROLE stranger LOGIN; CREATE ROLE watcher LOGIN IN ROLE pg_monitor",
                "CREATE SCHEMA shop AUTHORIZATION app")
    app = cluster.nodes[2].database("postgres", "app")
    app.sql("CREATE TABLE shop.sale (id int PRIMARY KEY, note text)", "INSERT INTO shop.sale VALUES (4711, '')", SLOW)
    watcher = cluster.nodes[0].database("other", "watcher")
    watcher.wait_for(f"SELECT node, database, role, calls, rows, max_ms >= 200 {OF_SLOW}",
                     [(3, "postgres", "app", 1, 1, True)])
    [(query, plan)] = app.sql(f"SELECT query, plan {OF_SLOW}")
    assert "on sale" in plan and "(id = ?)" in plan and "4711" not in query + plan and "card" not in query + plan, plan
    equal(cluster.nodes[0].database("postgres", "stranger").sql(f"SELECT * {OF_SLOW}"), [])
    # A role must not inherit the statements of a dropped role of the same name.
    stranger = cluster.nodes[0].database("postgres", "stranger")
    stranger.sql("SELECT pg_sleep(0.5) AS of_predecessor")
    of_predecessor = "SELECT role FROM aerolith.statement_history WHERE query LIKE '%AS of_predecessor'"
    stranger.wait_for(of_predecessor, "stranger")
    cluster.sql("DROP ROLE stranger", "CREATE ROLE stranger LOGIN")
    equal(stranger.sql(of_predecessor), [])
    assert watcher.value("SELECT count(*) FROM aerolith.metric_history") > 0
    app.fails("42501", "SELECT * FROM aerolith.metric_history")
    app.fails("42501", "SELECT * FROM aerolith.read_metric_history()")


def test_the_history_outlives_its_node(cluster):
    lost, survivor = cluster.nodes[2], cluster.nodes[0]
    equal(survivor.value("SELECT aerolith.transfer_leadership(1)"), True)
    # The leader has nothing else to commit, and at most one earlier commit of history can be under way.
    commits = "SELECT value FROM aerolith.node_metrics WHERE node = 1 AND name = 'commits_ordered'"
    survivor.wait_for(f"SELECT ({commits}) >= {survivor.value(commits) + 3}")
    lost.kill()
    survivor.kill()
    survivor.start()
    survivor.wait_for(f"SELECT node, plan LIKE '%on sale%' {OF_SLOW}", [(3, True)])
    assert survivor.value("SELECT count(*) FROM aerolith.metric_history WHERE node = 3") > 0
    equal(survivor.sql("SELECT FROM aerolith.metric_history GROUP BY node, metric, time HAVING count(*) > 1"), [])

    survivor.sql("SELECT aerolith.set_cluster_setting('aerolith.monitoring_max_size', '1kB')")
    survivor.wait_for(f"SELECT count(*) {OF_SLOW}", 0)


run_tests(TrustingCluster(3, "-c", "aerolith.monitoring_write_interval=1s"))
