"""Tests the configuration of all nodes at once; see docs/operations/cluster-configuration.md."""

import os
import sys
from pathlib import Path

import psycopg2

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import WORK, TrustingCluster, equal, run_tests, wait_until

DIFFERENCES = "SELECT node, name, value, cluster_value FROM aerolith.node_configuration WHERE differs ORDER BY 1, 2"
RULES = "host all admin 127.0.0.1/32 scram-sha-256\nhost all app all trust"


def set_rules(rules):
    return f"SELECT aerolith.set_cluster_hba('{rules}')"


def over_tcp(node, user):
    database = node.database("postgres", user)
    database.conninfo += " host=127.0.0.1 password=secret"
    return database


def admits(node, user):
    try:
        return over_tcp(node, user).value("SELECT true")
    except psycopg2.OperationalError:
        return False


def test_a_setting_applies_at_commit_and_a_node_can_override_it(cluster):
    equal(cluster.sql(DIFFERENCES), [])
    cluster.sql("BEGIN", "SELECT aerolith.set_cluster_setting('lock_timeout', '1h')", "ROLLBACK",
                "SELECT aerolith.set_cluster_setting('Work_Mem', '9MB')",
                r"SELECT aerolith.set_cluster_setting('app.motto', 'it''s # \ fine')")
    for node in cluster.nodes:
        node.wait_for("SELECT current_setting('work_mem'), current_setting('app.motto', true), current_setting('lock_timeout')",
                      [("9MB", r"it's # \ fine", "0")])
    second = cluster.nodes[1]
    second.sql("ALTER SYSTEM SET work_mem = '5120kB'", "ALTER SYSTEM SET lock_timeout = '1h'", "SELECT pg_reload_conf()")
    cluster.wait_for(DIFFERENCES, [(2, "lock_timeout", "1h", None), (2, "work_mem", "5MB", "9MB")])
    second.sql("ALTER SYSTEM RESET ALL", "SELECT pg_reload_conf()", "SELECT aerolith.set_cluster_setting('work_mem', NULL)")
    for node in cluster.nodes:
        node.wait_for("SHOW work_mem", "4MB")


def test_invalid_and_unauthorized_changes_fail(cluster):
    cluster.sql("CREATE ROLE app LOGIN; CREATE ROLE admin LOGIN SUPERUSER PASSWORD 'secret'",
                "CREATE ROLE other LOGIN PASSWORD 'secret'",
                "GRANT EXECUTE ON FUNCTION aerolith.set_cluster_setting TO app")
    for sqlstate, arguments in (("22023", "'work_mem', 'much'"), ("42704", "'nothing', '1'"), ("0A000", "'port', '1'"),
                                ("0A000", "'pgaudit.log', 'none'"), ("22023", "'app.x', E'1\\nwork_mem = 1'")):
        cluster.fails(sqlstate, f"SELECT aerolith.set_cluster_setting({arguments})")
    cluster.fails("25006", "BEGIN READ ONLY", "SELECT aerolith.set_cluster_setting('work_mem', '1MB')")
    cluster.fails("F0000", f"SELECT aerolith.set_cluster_master_key('file:{WORK}/missing')")
    app = cluster.database("postgres", "app")
    app.fails("42501", "SELECT aerolith.set_cluster_setting('work_mem', '1MB')")
    app.fails("42501", set_rules(RULES))
    app.fails("42501", DIFFERENCES)


def test_rules_cannot_lock_the_caller_out(cluster):
    admin = over_tcp(cluster.nodes[0], "admin")
    admin.fails("F0000", set_rules("host all all all magic"))
    admin.fails("F0000", set_rules("local all all reject\n" + RULES))
    for rules in "", "host all all all reject", "host all app all trust", "hostssl all all all trust", "host all all 10.0.0.0/8 trust":
        admin.fails("55000", set_rules(rules))
    assert "no password" in admin.fails("55000", "BEGIN", "ALTER ROLE admin PASSWORD NULL", set_rules(RULES))


def test_the_configuration_reaches_a_node_that_is_down_and_one_that_joins(cluster):
    key, down = WORK / "master.key", cluster.nodes[2]
    key.write_text(os.urandom(32).hex())
    key.chmod(0o600)
    assert admits(down, "other") and not admits(down, "app")
    down.stop()
    # The command fails on a node until the file exists, as if the key had not been copied there.
    source = f"command:! grep -qF {down.data} /proc/$PPID/cmdline || test -e {key}.copied && cat {key}"
    over_tcp(cluster.nodes[0], "admin").sql(set_rules(RULES), "SELECT aerolith.set_cluster_setting('work_mem', '7MB')",
                                            f"SELECT aerolith.set_cluster_master_key('{source}')")
    cluster.wait_for(DIFFERENCES, [(3, None, None, None)])
    down.start()
    wait_until(cluster.add_node().answers, "the new node")
    cluster.wait_for("SELECT node, name, error LIKE '%command%' FROM aerolith.node_configuration WHERE differs",
                     [(3, "master_key", True)])
    Path(f"{key}.copied").touch()
    for node in cluster.nodes:
        node.wait_for("SELECT state, current_setting('work_mem') FROM aerolith.encryption", [("encrypted", "7MB")])
        wait_until(lambda: admits(node, "app"), "the rules")
        assert admits(node, "admin") and not admits(node, "other")
    cluster.wait_for(DIFFERENCES, [])
    equal(down.sql("SELECT type, auth_method FROM pg_hba_file_rules"),
          [("local", "trust"), ("host", "scram-sha-256"), ("host", "trust")])

    down.kill()
    down.start()
    assert admits(down, "app") and not admits(down, "other")
    equal(down.value("SELECT data_key FROM aerolith.encryption"), 1)
    cluster.sql("SELECT aerolith.set_cluster_hba(NULL)")
    wait_until(lambda: admits(down, "other"), "the node's own rules")


def test_a_source_that_provides_a_new_key_is_read_again(cluster):
    (WORK / "master.key").write_text(os.urandom(32).hex())
    source = cluster.value("SELECT cluster_value FROM aerolith.node_configuration WHERE name = 'master_key'")
    cluster.sql(f"SELECT aerolith.set_cluster_master_key('{source}')")
    cluster.wait_for(DIFFERENCES, [])
    cluster.nodes[1].kill()
    cluster.nodes[1].start()
    equal(cluster.nodes[1].value("SELECT data_key FROM aerolith.encryption"), 2)


run_tests(TrustingCluster(3))
