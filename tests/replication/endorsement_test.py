"""Tests endorsed tables on four nodes in byzantine mode; see docs/operations/endorsed-tables.md."""
import concurrent.futures
import contextlib
import io
import re

import psycopg2

from byzantine import ByzantineCluster, armed
from libpq_pipeline import run_pipeline
from servers import PG_BIN, WORK, Node, equal, run, run_tests, wait_until

SCHEMA = """
    CREATE TABLE account (id int PRIMARY KEY, holder name DEFAULT current_user, balance int CHECK (balance >= 0))
        WITH (endorsed);
    CREATE TABLE movement (number serial, token uuid DEFAULT gen_random_uuid() UNIQUE, account int REFERENCES account,
                           at timestamptz DEFAULT now(), note text) WITH (endorsed);
    CREATE INDEX ON movement (account);
    CREATE TABLE plain (n float8);
    CREATE FUNCTION note_change() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO movement (account, note) VALUES (new.id, current_setting('app.note', true)); RETURN new; END $$;
    CREATE TRIGGER noted AFTER UPDATE ON account FOR EACH ROW EXECUTE FUNCTION note_change();
    INSERT INTO account (id, balance) SELECT generate_series(1, 20), 100"""


def test_statements_are_repeated(cluster):
    cluster.wait_for("SELECT count(*) FROM aerolith.replicas WHERE role = 'voter'", 8)
    node = cluster.nodes[1]
    node.sql(SCHEMA)
    for value in "'one'", "'two'", "'three'":  # the query cache turns these into a parameter
        node.sql(f"INSERT INTO movement (account, note) VALUES (1, {value})")
    node.sql("SET app.note = 'set'; SET TimeZone = 'Asia/Tokyo'; SET DateStyle = German", "BEGIN", "SELECT random()",
             "INSERT INTO plain VALUES (random())", "INSERT INTO plain VALUES (7)",
             "UPDATE account SET balance = (SELECT 7 FROM plain WHERE n = 7) WHERE id = 1",
             "SAVEPOINT undone", "DELETE FROM account WHERE id = 2", "SAVEPOINT inner_one", "RELEASE inner_one",
             "ROLLBACK TO undone", "INSERT INTO movement (note) VALUES (statement_timestamp() || ' ' || lastval())",
             """DO $$ BEGIN INSERT INTO movement (account) VALUES (99);
                EXCEPTION WHEN foreign_key_violation THEN UPDATE account SET id = 21 WHERE id = 20; END $$""",
             "PREPARE put (int, numeric) AS INSERT INTO account VALUES ($1, 'x', $2) ON CONFLICT (id) DO UPDATE SET balance = 3",
             "EXECUTE put (3, 1)", "EXECUTE put (22, random())", "COMMIT")
    equal(cluster.nodes[3].sql("SELECT id, balance FROM account WHERE id IN (1, 2, 3, 20, 21) ORDER BY 1"),
          [(1, 7), (2, 100), (3, 3), (21, 100)])
    equal(cluster.value("SELECT count(*) FROM movement WHERE note = 'set'"), 3)

    with contextlib.closing(node.connect()) as connection:
        cursor = connection.cursor()
        cursor.execute("BEGIN; SAVEPOINT failed")
        with contextlib.suppress(psycopg2.errors.CheckViolation):
            cursor.execute("UPDATE account SET balance = balance - 50")
        cursor.execute("ROLLBACK TO failed")
        cursor.copy_expert("COPY movement (account, note) FROM STDIN", io.StringIO("4\tcopied\n" * 100))
        cursor.execute("COMMIT")
    # These rows are stored out of line, and the commit groups stage them.
    node.sql("""INSERT INTO movement (account, note) SELECT 4, string_agg(md5(a || ' ' || b), '' ORDER BY b)
                FROM generate_series(1, 3) a, generate_series(1, 12000) b GROUP BY a ORDER BY a""")
    equal(node.sql("DELETE FROM movement WHERE account = 4 RETURNING length(note)").count((384000,)), 3)

    node.sql("""CREATE TABLE late (id int PRIMARY KEY, next int REFERENCES late DEFERRABLE INITIALLY DEFERRED)
                    WITH (endorsed, ledger = updatable)""",
             "BEGIN", "INSERT INTO late VALUES (1, 2)", "INSERT INTO late VALUES (2, 1)", "COMMIT")


def test_bulk_loads_cascades_and_new_tables(cluster):
    node = cluster.nodes[1]
    node.sql("""CREATE TABLE parent (id int PRIMARY KEY) WITH (endorsed);
                CREATE TABLE child (id int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE) WITH (endorsed);
                CREATE TABLE lines (n int, words text) WITH (endorsed)""")
    with contextlib.closing(node.connect()) as connection:
        # Several threads parse this much, and the rows need several blocks of ids.
        connection.cursor().copy_expert("COPY lines FROM STDIN", io.StringIO(f"1\t{'x' * 200}\n" * 10000))
    equal(cluster.nodes[3].value("SELECT count(*) FROM lines"), 10000)
    node.sql("INSERT INTO parent SELECT generate_series(1, 100); INSERT INTO child SELECT id FROM parent ORDER BY id",
             "DELETE FROM parent WHERE id > 2", "UPDATE parent SET id = 7 WHERE id = 1",
             "BEGIN", "CREATE TABLE fresh (n int)", "INSERT INTO fresh VALUES (1)", "INSERT INTO child VALUES (2)", "COMMIT",
             "BEGIN", "INSERT INTO lines VALUES (2)", "TRUNCATE lines", "INSERT INTO lines VALUES (3)", "COMMIT")
    equal(cluster.nodes[3].sql("TABLE child UNION ALL SELECT n FROM lines ORDER BY 1"), [(2,), (2,), (3,), (7,)])


def test_endorsers_check_parameters(cluster):
    node = cluster.nodes[1]
    node.sql("CREATE DOMAIN positive AS int CHECK (VALUE > 0); CREATE TABLE amount (n positive) WITH (endorsed)")
    # The gateway checks the parameter only where it evaluates it.
    insert = "INSERT INTO amount VALUES (CASE WHEN now() IS NULL THEN $1::positive ELSE 1 END)"
    with contextlib.closing(node.connect()) as connection:
        assert run_pipeline(connection, [(insert, [-1])])[-1] in ("0A000", "40001")
        equal(run_pipeline(connection, [(insert, [1])]), [("INSERT 0 1", [])])
    equal(node.sql("TABLE amount"), [(1,)])


def test_unrepeatable_statements_are_refused(cluster):
    node = cluster.nodes[2]
    change = "UPDATE account SET balance = 1 WHERE id = 5"
    for reason, *statements in (
            ("calls random()", "UPDATE account SET balance = random()"),
            ("calls clock_timestamp()", f"DO $$ BEGIN {change}; PERFORM clock_timestamp(); END $$"),
            ("calls setval()", f"DO $$ BEGIN {change}; PERFORM setval('movement_number_seq', 9); EXCEPTION WHEN OTHERS THEN {change}; END $$"),
            ('temporary table "own"', "CREATE TEMP TABLE own AS SELECT 1 n", "UPDATE account SET balance = n FROM own"),
            ("runs CREATE TABLE", f"DO $$ BEGIN CREATE TABLE made (); {change}; END $$"),
            ("routine that commits", f"DO $$ BEGIN {change}; COMMIT; END $$"),
            ("routine that commits", f"DO $$ BEGIN COMMIT; {change}; END $$"),
            ("session_replication_role", "SET session_replication_role = replica", change),
            ("cannot PREPARE", f"BEGIN; {change}; PREPARE TRANSACTION 'x'"),
            ("different rows", "UPDATE account SET holder = pg_backend_pid() WHERE id = 5"),
            ("not a permanent table", "CREATE TEMP TABLE own () WITH (endorsed)"),
            ("row expiry", "ALTER TABLE movement SET (ttl_expiration_expression = 'at')"),
            ("kind gin", "CREATE INDEX ON movement USING gin (to_tsvector('english', note))"),
            ("built concurrently", "CREATE INDEX CONCURRENTLY ON movement (at)"),
            ("built concurrently", "REINDEX TABLE CONCURRENTLY movement"),
            ("which is not endorsed", "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int REFERENCES a) WITH (endorsed)"),
            ("must stay endorsed", "ALTER TABLE account RESET (endorsed)")):
        message = node.fails("0A000", *statements)
        assert reason in message, message
    node.fails("54000", f"{change} /* {'x' * (16 << 20)} */ AND true")
    equal(node.sql("SELECT balance, (SELECT count(*) FROM pg_index WHERE NOT indisvalid) FROM account WHERE id = 5"), [(100, 0)])


def test_endorsers_refuse_what_the_gateway_lets_pass(cluster):
    faulty, change = cluster.nodes[3], "UPDATE account SET balance = 1 WHERE id = 5"
    with armed(faulty, "lie.repeatable_statement"):
        for reason, step in (("runs ALTER TABLE", "ALTER TABLE account DISABLE TRIGGER noted"),
                             ('parameter "session_replication_role"', "SET LOCAL session_replication_role = replica"),
                             ("calls pg_terminate_backend()", "PERFORM pg_terminate_backend(0)")):
            message = faulty.fails("0A000", f"DO $$ BEGIN {step}; {change}; END $$")
            assert "refused to endorse" in message and reason in message, message
        # The endorsers run the trigger that this gateway skips.
        message = faulty.fails("0A000", "SET session_replication_role = replica", change)
        assert "refused to endorse" in message, message
    equal(faulty.value("SELECT balance FROM account WHERE id = 5"), 100)


def test_concurrent_transfers(cluster):
    script = WORK / "transfer.sql"
    script.write_text("""\\set low random(6, 8)\n\\set high random(9, 11)\nBEGIN;
        UPDATE account SET balance = balance - 1 WHERE id = :low;
        UPDATE account SET balance = balance + 1 WHERE id = :high RETURNING balance;\nCOMMIT;\n""")
    pgbench = PG_BIN / "pgbench", "-n", "-Mprepared", "-c2", "-t8", "--max-tries=10", "-f", script
    retried = 0
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for printed in pool.map(lambda node: run(*pgbench, node.conninfo), cluster.nodes[1:]):
            assert "actually processed: 16/16" in printed, printed
            retried += int(re.search(r"transactions retried: (\d+)", printed)[1])
    # The trigger writes random keys, whose stamps collide in about one transaction of several thousand.
    assert retried <= 3, f"{retried} of 48 updates by primary key have conflicted"
    equal(cluster.sql("SELECT sum(balance), sum(balance) FILTER (WHERE id > 8) FROM account WHERE id BETWEEN 6 AND 11"),
          [(600, 348)])


def test_outdated_reads_do_not_commit(cluster):
    first, second = cluster.nodes[1:3]
    first.sql("CREATE TABLE seat (holder int PRIMARY KEY) WITH (endorsed)")
    take = "INSERT INTO seat SELECT {} WHERE NOT EXISTS (TABLE seat)".format
    with contextlib.closing(first.connect()) as connection:
        connection.cursor().execute(f"BEGIN; {take(1)}")
        second.sql(take(2))
        try:
            connection.cursor().execute("COMMIT")
        except psycopg2.errors.SerializationFailure as error:
            assert "different rows" in str(error), error
    equal(first.sql("DELETE FROM seat RETURNING holder"), [(2,)])

    # A faulty gateway could keep its endorsements like this.
    with concurrent.futures.ThreadPoolExecutor() as pool:
        with armed(first, "commit.endorsed") as file:
            late = pool.submit(first.fails, "40001", f"BEGIN; {take(1)}; COMMIT")
            wait_until(lambda: file.stat().st_size, "the endorsements")
            second.sql(take(2))
        assert "since they were signed" in late.result()
    equal(first.sql("TABLE seat"), [(2,)])


def test_definitions_and_copies(cluster):
    node = cluster.nodes[0]
    node.sql("CREATE TABLE whole (n int, m int) PARTITION BY RANGE (n) WITH (endorsed)",
             "CREATE TABLE low PARTITION OF whole FOR VALUES FROM (0) TO (10)", "CREATE TABLE high (n int, m int)",
             "ALTER TABLE whole ATTACH PARTITION high FOR VALUES FROM (10) TO (20)", "INSERT INTO whole VALUES (1), (2)",
             "ALTER TABLE high RENAME TO upper", "UPDATE whole SET n = 11 WHERE n = 1",
             "CREATE INDEX by_m ON whole (m)", "ALTER TABLE whole ALTER m TYPE bigint, ADD o float8 DEFAULT random()",
             "REINDEX TABLE upper", "VACUUM FULL upper", "DROP INDEX by_m", "ALTER TABLE upper ADD PRIMARY KEY (n)")
    node.fails("0A000", "UPDATE upper SET m = random()")
    node.fails("0A000", "ALTER TABLE low SET (endorsed = false)")
    node.sql("BEGIN; TRUNCATE low; INSERT INTO low VALUES (3, random()); COMMIT",
             "ALTER TABLE whole RESET (endorsed)", "ALTER TABLE low RESET (endorsed)", "UPDATE low SET m = random()")
    equal(node.sql("SELECT n FROM whole ORDER BY n"), [(3,), (11,)])
    node.sql("DROP TABLE whole")

    dump = run(PG_BIN / "pg_dump", "-t", "account", "-t", "movement", "--section=pre-data", "--section=data", node.conninfo)
    restored, single = node.create_database("restored"), Node()
    for target in restored, single:
        printed = run(PG_BIN / "psql", "-Xq", "-v", "ON_ERROR_STOP=1", target.conninfo, input=dump)
        equal("needs no endorsements" in printed, target is single)
    single.sql("UPDATE account SET balance = random()")
    single.kill()
    node.sql("CREATE DATABASE copied TEMPLATE restored", "DROP DATABASE restored")
    copied = node.database("copied")
    equal(copied.sql("SELECT count(*) FROM movement"), node.sql("SELECT count(*) FROM movement"))
    copied.fails("0A000", "UPDATE account SET balance = random()")


def test_a_cut_cannot_commit_endorsed_writes(cluster):
    faulty, change = cluster.nodes[3], "UPDATE tally SET n = n + 1"
    faulty.sql("CREATE TABLE tally (id int PRIMARY KEY, n int)", "INSERT INTO tally VALUES (1, 0)")
    with armed(faulty, "lie.ordinary_commit"):
        wait_until(lambda: faulty.sql(change, "SELECT aerolith.last_commit()") == [(None,)], "a commit by a cut")
        faulty.sql("UPDATE tally SET n = 0", "ALTER TABLE tally SET (endorsed)")
        for _ in range(3):
            assert "only 1 of the required 2 nodes" in faulty.fails("42501", change)
    equal([node.value("SELECT n FROM tally") for node in cluster.nodes], [0] * 4)
    equal(faulty.value(f"{change} RETURNING n"), 1)


def test_a_faulty_gateway_cannot_break_the_rules(cluster):
    operator, faulty = cluster.nodes[0], cluster.nodes[3]
    for number, organization in (1, "operator"), (4, "acme"):
        label = f"ALTER NODE {number} SET (organization = '{organization}')"
        cluster.nodes[1].fails("55000", label)
        operator.sql(label)
    operator.sql("""CREATE ROLE alice LOGIN; ALTER ROLE alice SET aerolith.organization = 'acme';
                    ALTER ROLE postgres SET aerolith.organization = 'operator';
                    GRANT SELECT, UPDATE (balance), TRUNCATE ON account TO alice; GRANT INSERT, TRUNCATE ON movement TO alice;
                    GRANT INSERT ON plain TO alice; GRANT USAGE ON movement_number_seq TO alice;
                    UPDATE account SET holder = 'alice' WHERE id = 12""",
                 "ALTER TABLE account ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON account USING (holder = current_user)")
    alice = faulty.database("postgres", "alice")
    equal(alice.sql("UPDATE account SET balance = 50 RETURNING id"), [(12,)])
    with armed(faulty, "privileges.skipped"):
        alice.sql("DELETE FROM plain")
        for statement in ("DELETE FROM movement", "UPDATE account SET holder = 'alice' WHERE id = 12"):
            message = alice.fails("42501", statement)
            assert "refused to endorse" in message, message
            with armed(faulty, "lie.unendorsed_commit"):
                assert "only 1 of the required 2 nodes" in alice.fails("42501", statement)
        for statement in ("TRUNCATE movement", "ALTER TABLE movement RESET (endorsed)", "DROP TRIGGER noted ON account",
                          "ALTER FUNCTION note_change SET app.note = 'forged'"):
            assert "the replicas rejected" in alice.fails("42501", statement), statement
    equal(operator.sql("SELECT id, balance FROM account WHERE id IN (12, 13) ORDER BY 1"), [(12, 50), (13, 100)])


def test_other_endorsers_step_in(cluster):
    gateway, change = cluster.nodes[0], "UPDATE account SET balance = balance + 1 WHERE id = 14 RETURNING balance"
    lie = "lie.false_endorsement"
    with armed(cluster.nodes[1], lie), armed(cluster.nodes[2], lie):
        equal([gateway.value(change) for _ in range(3)], [101, 102, 103])
        with armed(cluster.nodes[3], lie):
            assert "Node 4: its endorsement is not valid" in gateway.fails("57P03", change)
    for group in 1, 2:
        gateway.wait_for(f"SELECT aerolith.transfer_leadership({group}, 1)")
    cluster.nodes[3].kill()
    equal([gateway.value(change) for _ in range(3)], [104, 105, 106])


run_tests(ByzantineCluster(4, "--failpoints", timeout_scale=3))
