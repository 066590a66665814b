"""Tests that one organization's node cannot stop the others with false answers about its own state."""
import contextlib
import shutil

import psycopg2

from byzantine import ByzantineCluster, armed
from servers import HANG_TIMEOUT, equal, run_tests


def test_false_claims_fail_no_statement(cluster):
    operator, faulty = cluster.nodes[3], cluster.nodes[0]
    cluster.wait_for("SELECT count(*) FROM aerolith.replicas WHERE role = 'voter'", 8)
    operator.sql("CREATE ROLE alice LOGIN; ALTER ROLE alice STORAGE QUOTA '1MB'; CREATE ROLE carol LOGIN PASSWORD 'secret'",
                 "CREATE TABLE notes (t text); ALTER TABLE notes OWNER TO alice")
    write = "SET ROLE alice; INSERT INTO notes SELECT repeat('x', 100) FROM generate_series(1, {})".format
    notify = "SELECT count(pg_notify('c', n || repeat('x', 1000))) FROM generate_series(1, 300) n"
    with armed(faulty, "lie.false_reports"):
        # Without organizations, a node has a superuser and is believed.
        operator.fails("53100", write(2000))
        operator.fails("54000", notify)
        for number, organization in (4, "operator"), (1, "acme"):
            label = f"ALTER NODE {number} SET (organization = '{organization}')"
            cluster.nodes[1].fails("55000", label)
            operator.sql(label)
        operator.sql(write(2000), notify)
        operator.fails("53100", write(20000))
        with armed(cluster.nodes[1], "lie.false_reports"):
            operator.fails("54000", notify)
    equal(operator.value("SELECT count(*) FROM notes"), 2000)


def test_the_sessions_of_one_node_lock_out_no_role(cluster):
    cluster.nodes[3].sql("CREATE ROLE bob LOGIN CONNECTION LIMIT 1")
    at = [node.database("postgres", "bob") for node in cluster.nodes]
    for node in cluster.nodes:
        node.wait_for("SELECT count(*) FROM pg_roles WHERE rolname = 'bob'", 1)
    with contextlib.closing(at[1].connect()), contextlib.closing(at[2].connect()):
        for full in at[2], at[3]:
            assert "too many connections for role" in full.fails(None, "SELECT 1")


def test_the_sessions_of_another_organization_do_not_keep_a_database(cluster):
    operator, other = cluster.nodes[3], cluster.nodes[0]
    operator.sql("CREATE DATABASE held", "GRANT CONNECT ON DATABASE held TO carol")
    other.wait_for("SELECT count(*) FROM pg_database WHERE datname = 'held'", 1)
    with contextlib.closing(other.database("held", "carol").connect()) as session:
        operator.fails("55006", "DROP DATABASE held")
        operator.sql("ALTER DATABASE held RENAME TO released")
        session.cursor().execute("SELECT 1")
        operator.sql("DROP DATABASE released WITH (FORCE)")
        operator.wait_for("SELECT count(*) FROM pg_stat_activity WHERE usename = 'carol'", 0)
        with contextlib.suppress(psycopg2.OperationalError):
            session.cursor().execute("SELECT 1")
        assert session.closed


def test_a_durable_job_can_be_cancelled_from_another_node(cluster):
    owner, other = cluster.nodes[1], cluster.nodes[3]
    job = owner.value("CREATE TABLE fed (id int PRIMARY KEY)", "CREATE CHANGEFEED FOR TABLE fed INTO 'http://127.0.0.1:9'")
    other.sql(f"CANCEL JOB {job}")
    other.wait_for(f"SELECT state FROM aerolith.jobs WHERE job = {job}", "cancelled")


def test_garbled_reports_stop_no_node(cluster):
    honest, faulty = cluster.nodes[3], cluster.nodes[0]
    views = [name for name, in honest.sql(
        """SELECT oid::regclass::text FROM pg_class WHERE relkind = 'v' AND (relnamespace = 'aerolith'::regnamespace
           AND relname ~ 'job|metric|transaction|session|statement|tenant|history|usage'
           OR relname ~ '^pg_stat_(activity|ssl|replication|database|user_tables|progress)')""")]
    assert len(views) > 10, views
    with armed(faulty, "lie.garbled_reports"), contextlib.closing(honest.connect()) as connection, \
            contextlib.closing(faulty.connect(host="127.0.0.1", password="secret", user="carol")) as reported:
        reported.cursor().execute("BEGIN; SELECT count(*) FROM pg_class")
        cursor = connection.cursor()
        for view in views:
            for _ in range(300 if view in ("pg_stat_activity", "aerolith.transactions", "aerolith.jobs") else 20):
                with contextlib.suppress(psycopg2.DataError):
                    cursor.execute(f"SELECT sum(octet_length(v::text)) FROM {view} v")


def test_a_false_admission_lets_no_voter_start_without_its_data(cluster):
    faulty, node = cluster.nodes[0], cluster.nodes[2]
    node.kill()
    for entry in node.data.iterdir():
        if entry.name != "cluster":
            shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
    with armed(faulty, "lie.false_admission"):
        node.start(wait=False)
        assert node.process.wait(HANG_TIMEOUT) != 0
    assert "already a voter but has lost its data" in node.log.read_text()


run_tests(ByzantineCluster(4, "--failpoints"))
