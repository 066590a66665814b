"""Tests commit groups in byzantine mode; see docs/internals/byzantine-groups.md. The simulator injects most lies."""
import contextlib
import itertools
import json
import threading

import psycopg2

from servers import (BINARY, WORK, Cluster, Database, Node, TrustingCluster, equal, is_failover_error, run, run_tests,
                     wait_until)
from temporary_tables import check_temporary_tables

PLACED = "WITH (placement = 'region=east')"  # on all nodes but the last


def retry(node, *statements):
    """Returns the rows of idempotent statements. Repeats them after a failover."""

    def attempt():
        try:
            return [node.sql(*statements)]
        except psycopg2.Error as error:
            if not is_failover_error(error):
                raise

    return wait_until(attempt, statements[0])[0]


@contextlib.contextmanager
def transfers(cluster):
    """Commits in two groups from the last node meanwhile. Checks that each commit is atomic, and none is lost."""
    gateway, stop, acknowledged = cluster.nodes[4], threading.Event(), []
    [(first,)] = retry(gateway, "SELECT count(*) FROM journal")

    def work():
        while not stop.wait(0.02):
            with contextlib.suppress(psycopg2.Error):
                gateway.sql("UPDATE account SET n = n + 1 WHERE id = 0; INSERT INTO journal VALUES (1)")
                acknowledged.append(1)

    def await_commits():
        goal = len(acknowledged) + 2
        wait_until(lambda: len(acknowledged) >= goal, "commits")

    worker = threading.Thread(target=work, daemon=True)
    worker.start()
    await_commits()
    yield
    await_commits()
    stop.set()
    worker.join()
    for node in cluster.nodes[3:]:
        [(balance, rows)] = retry(node, "SELECT n, (SELECT count(*) FROM journal) FROM account WHERE id = 0")
        assert balance == rows >= first + len(acknowledged), (balance, rows, first, len(acknowledged))


def change_mode(cluster, mode):
    statement = f"ALTER CLUSTER SET replication TO {mode}"
    if mode != "byzantine":
        with contextlib.suppress(psycopg2.errors.ObjectNotInPrerequisiteState):
            retry(cluster.nodes[1], statement)  # the first of two approvals
    retry(cluster, statement)
    for node in cluster.nodes:
        node.wait_for("SELECT min(replication) FROM aerolith.certificates", mode)


def test_a_placement_activates_the_groups(cluster):
    for number in range(1, 5):
        retry(cluster, f"ALTER NODE {number} SET (region = 'east')")
    for number, organization in enumerate(("operator", "acme", "acme", "globex", "globex"), 1):
        retry(cluster, f"ALTER NODE {number} SET (organization = '{organization}')")
    change_mode(cluster, "byzantine")
    outsider = cluster.nodes[4]
    retry(outsider, "CREATE TABLE IF NOT EXISTS journal (n int)")
    retry(outsider, f"CREATE TABLE IF NOT EXISTS account (id int PRIMARY KEY, n int, note text) {PLACED}")
    retry(outsider, "INSERT INTO account SELECT generate_series(0, 19), 0, 'only in the east' ON CONFLICT DO NOTHING")
    outsider.wait_for("SELECT DISTINCT node FROM aerolith.row_places ORDER BY 1", [(1,), (2,), (3,), (4,)])
    equal(outsider.value("SELECT count(*) FROM account"), 20)
    outsider.fails("23505", "INSERT INTO account VALUES (3)")


def test_a_change_needs_two_operators(cluster):
    first, second, third = cluster.nodes[:3]
    change = "ALTER NODE 5 SET (rack = 'a')"
    retry(first, "DROP ROLE IF EXISTS clerk; CREATE ROLE clerk; ALTER ROLE postgres PASSWORD 'shared'")
    message = first.fails("55000", change)
    second.wait_for("SELECT change, approved_by, needed FROM aerolith.proposals",
                    [('set the labels of node 5 to "organization=globex,rack=a"', "1", 2)])
    proposal = second.value("SELECT id FROM aerolith.proposals")
    for words in "Approved by: 1. Missing approvals: 1.", f"aerolith cluster approve {proposal}":
        assert words in message, message

    approve = f"SELECT aerolith.approve('{proposal}')"
    remote = Database([second.port])
    remote.conninfo += " host=127.0.0.1 password=shared"
    for statement in change, approve:
        assert "Unix socket" in remote.fails("42501", statement)
        second.fails("42501", "SET ROLE clerk", statement)
    second.fails("42501", f"CREATE TEMP VIEW planted AS {approve}", "TABLE planted")
    second.fails("42501", f"DO $$ BEGIN PERFORM aerolith.approve('{proposal}'); END $$")

    first.sql(f"SELECT aerolith.withdraw_approval('{proposal}')")
    second.wait_for("SELECT id FROM aerolith.proposals", [])
    second.fails("42704", approve)
    assert "Approved by: 3." in third.fails("55000", change)
    second.wait_for("SELECT approved_by FROM aerolith.proposals", "3")
    assert "has begun" in run(BINARY, "cluster", "approve", proposal, "--host", WORK, "--port", second.port)
    first.wait_for("SELECT labels, (SELECT count(*) FROM aerolith.proposals) FROM aerolith.nodes WHERE node = 5",
                   [("organization=globex,rack=a", 0)])


def test_superusers_cannot_reach_the_files_of_a_node(cluster):
    node = cluster.nodes[1]
    key, target = node.data / "cluster/node.key", WORK / "planted"
    retry(node, "ALTER ROLE postgres PASSWORD 'shared'")
    remote = Database([node.port])
    remote.conninfo += " host=127.0.0.1 password=shared"
    copy = f"COPY (SELECT 1) TO '{target}'"
    for statement in (copy, f"COPY journal FROM '{key}'", "ALTER SYSTEM SET log_filename = 'node.conf'",
                      f"BACKUP CLUSTER TO 'file://{target}'", f"SHOW BACKUPS IN 's3://bucket/a' WITH (key_file = '{key}')"):
        assert "only this node's operator" in remote.fails("42501", statement), statement
    assert "only this node's operator" in node.fails("42501", f"DO $$ BEGIN {copy}; END $$")
    program = f"aerolith.set_master_key('command:touch {target}')"
    assert "only this node's operator" in remote.fails("42501", f"SELECT {program}")
    assert "only this node's operator" in node.fails("42501", f"DO $$ BEGIN PERFORM {program}; END $$")
    assert "exit code 3" in node.fails("F0000", "SELECT aerolith.set_master_key('command:exit ''3'' ')")

    # A view or a default could call these in the operator's own session.
    for statement in (f"SELECT pg_read_file('{key}')", "SELECT pg_ls_dir('cluster')", f"SELECT lo_import('{key}')",
                      f"SELECT lo_export(1, '{target}')", f"SELECT aerolith.ledger_checkpoint('file://{target}')",
                      f"BEGIN; CREATE EXTENSION adminpack; SELECT pg_file_write('{target}', '', false)",
                      f"""BEGIN; CREATE EXTENSION file_fdw; CREATE SERVER files FOREIGN DATA WRAPPER file_fdw;
                          CREATE FOREIGN TABLE pem (line text) SERVER files OPTIONS (filename '{key}'); TABLE pem""",
                      f"BEGIN; CREATE EXTENSION dblink; SELECT dblink_connect('host=127.0.0.1 sslkey={key}')",
                      f"BEGIN; CREATE EXTENSION dblink; SELECT dblink_connect('{cluster.nodes[0].conninfo}')",
                      f"CREATE CHANGEFEED FOR TABLE account INTO 'file://{target}'"):
        assert "this node's keys" in node.fails("42501", *statement.split(";")), statement
    assert not target.exists()
    node.sql(copy)
    equal(target.read_text(), "1\n")


def test_schema_changes_and_moves_keep_the_rows(cluster):
    outsider = cluster.nodes[4]
    with transfers(cluster):
        retry(outsider, "ALTER TABLE account ALTER n TYPE bigint", "CREATE INDEX IF NOT EXISTS by_n ON account (n)")
        retry(outsider, "ALTER TABLE journal SET (placement = 'region=east')")
        places = "SELECT count(*) FROM aerolith.row_places WHERE relation = 'journal'::regclass"
        outsider.wait_for(places, 4)
        retry(outsider, "ALTER TABLE journal RESET (placement)")
        outsider.wait_for(places, 0)


def test_few_replicas_are_refused(cluster):
    cluster.nodes[4].fails("0A000", "CREATE TABLE pair (n int) WITH (replicas = 2, placement = 'region=east')")
    cluster.nodes[4].fails("0A000", "ALTER TABLE journal SET (placement = 'organization=acme')")


def test_write_skew_fails(cluster):
    first, second = (node.connect().cursor() for node in cluster.nodes[3:])
    for key, cursor in enumerate((first, second), 1):
        cursor.execute("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(n) FROM account")
        cursor.execute(f"UPDATE account SET n = 1 WHERE id = {key}")
    first.execute("COMMIT")
    with contextlib.suppress(psycopg2.errors.SerializationFailure):
        second.execute("COMMIT")
    equal(cluster.sql("SELECT n FROM account WHERE id IN (1, 2) ORDER BY id"), [(1,), (0,)])


def test_locks_of_honest_leaders_are_not_rejected(cluster):
    retry(cluster, "CREATE TABLE IF NOT EXISTS card (owner int REFERENCES account)")
    cursors = [node.connect().cursor() for node in cluster.nodes[2:]]
    insert, update = "INSERT INTO card VALUES (5)", "UPDATE account SET n = n + 1 WHERE id = 5"
    for statements in (update, insert, insert), (insert, insert, update):
        for cursor, statement in zip(cursors, statements):
            cursor.execute(f"BEGIN; SELECT pg_advisory_xact_lock_shared(5); {statement}")
        for cursor in cursors:
            cursor.execute("COMMIT")
    cluster.fails("23503", "DELETE FROM account WHERE id = 5")
    equal(cluster.sql("SELECT n, (SELECT count(*) FROM card) FROM account WHERE id = 5"), [(2, 4)])
    retry(cluster, "DROP TABLE IF EXISTS card")


def test_temporary_tables(cluster):
    check_temporary_tables(cluster.nodes[4])


def test_a_large_transaction_and_the_archive(cluster):
    outsider, place = cluster.nodes[4], f"'file://{WORK}/backups'"
    for node in cluster.nodes:
        node.sql("ALTER SYSTEM SET aerolith.archive_interval = '500ms'", "ALTER SYSTEM SET aerolith.backup_busy_share = 100",
                 f"ALTER SYSTEM SET aerolith.backup_to = {place}", "SELECT pg_reload_conf()")
    retry(cluster, "SELECT aerolith.transfer_leadership(5)")  # the leader writes the archive

    def verifies(options=""):
        with contextlib.suppress(psycopg2.Error):
            return outsider.sql(f"VERIFY BACKUP IN {place} {options}")

    wait_until(verifies, "the first backup")
    retry(outsider, "INSERT INTO account SELECT n, n, repeat(md5(n::text), 50) FROM generate_series(100, 899) n ON CONFLICT DO NOTHING")
    retry(outsider, "DELETE FROM account WHERE id >= 890")
    moment = outsider.value("SELECT (now() + '2 ms')::text")
    # The archive ends at the last commit.
    retry(outsider, f"SELECT pg_sleep_until('{moment}')", "COMMENT ON TABLE journal IS 'later'")
    wait_until(lambda: verifies(f"WITH (until = '{moment}')"), "the archive")
    for node in cluster.nodes:
        node.sql("ALTER SYSTEM RESET aerolith.backup_to", "SELECT pg_reload_conf()")
    outsider.sql(f"RESTORE TABLE account AS restored FROM {place} WITH (until = '{moment}')")
    for table in "account", "restored":
        equal(outsider.value(f"SELECT count(*) FROM {table} WHERE note = repeat(md5(id::text), 50)"), 790)


def test_receipts_and_digests(cluster):
    retry(cluster.nodes[4], "UPDATE account SET n = 7 WHERE id = 7")
    (WORK / "receipt.json").write_text(retry(cluster, "SELECT aerolith.row_receipt('account', 7)::text")[0][0])
    assert "is valid" in run(BINARY, "verify", WORK / "receipt.json", "--ca", cluster.authority / "ca.crt")

    def verified_receipt(statement):
        [(role, entry, receipt)] = retry(cluster.nodes[4], statement, """
            SELECT session_user::text::regrole::oid, aerolith.last_commit(), aerolith.receipt()::text""")
        (WORK / "receipt.json").write_text(receipt)
        printed = run(BINARY, "verify", WORK / "receipt.json", "--ca", cluster.authority / "ca.crt")
        assert "is valid" in printed and (entry is None or f"node 5, role OID {role} " in printed), printed
        return entry, json.loads(receipt)["group"]

    update = "UPDATE account SET n = 8 WHERE id = 8"
    equal(verified_receipt(f"{update}; SELECT pg_advisory_xact_lock(8)")[1], 1)
    # A cut commits these, so they have no entry in the system group. A first attempt can fail for other reasons.
    for statement in update, f"BEGIN ISOLATION LEVEL SERIALIZABLE; {update}; END":
        wait_until(lambda: verified_receipt(statement)[0] is None, f"a cut for {statement}")
    retry(cluster, "SELECT aerolith.take_digests()")
    cluster.wait_for("""SELECT count(DISTINCT node) >= 3 FROM aerolith.digests JOIN aerolith.shards USING (shard_id)
                        WHERE agrees AND relation = 'account'::regclass""")
    equal(cluster.sql("SELECT * FROM aerolith.digests WHERE NOT agrees"), [])


def test_a_corrupt_store_is_replaced_by_confirmed_snapshots(cluster):
    node = cluster.nodes[2]
    with transfers(cluster):
        node.stop()
        (node.data / "store.unsound").touch()
        node.start()
        [(group,)] = retry(node, "SELECT DISTINCT consensus_group FROM aerolith.shards WHERE relation = 'account'::regclass")
        wait_until(lambda: f"installed a snapshot of commit group {group}" in node.log.read_text().split("was corrupt")[1])
    equal(retry(node, "SELECT count(*) FROM account WHERE note = repeat(md5(id::text), 50)"), [(790,)])
    retry(node, "SELECT aerolith.scrub()")
    assert "ignoring the snapshot" not in node.log.read_text()


def test_a_node_has_only_the_authority_of_its_roles(cluster):
    operator, faulty = cluster.nodes[0], cluster.nodes[1]
    for role, organization in ("alice", "acme"), ("bob", "globex"):
        operator.sql(f"""CREATE ROLE {role} LOGIN; CREATE SCHEMA AUTHORIZATION {role};
                         GRANT USAGE ON SCHEMA {role} TO PUBLIC;
                         ALTER ROLE {role} SET aerolith.organization = '{organization}'""")
    unrestricted = "SELECT node FROM aerolith.node_authority WHERE is_unrestricted ORDER BY 1"
    equal(len(operator.sql(unrestricted)), 5)
    operator.sql("ALTER ROLE postgres SET aerolith.organization = 'operator'")
    equal(operator.sql(unrestricted), [(1,)])

    alice, bob = faulty.database("postgres", "alice"), cluster.nodes[4].database("postgres", "bob")
    bob.sql("CREATE TABLE price (id serial PRIMARY KEY, n int)", "INSERT INTO price (n) VALUES (10), (20)",
            "GRANT SELECT, REFERENCES ON price TO alice")
    alice.sql("CREATE TABLE item (id serial PRIMARY KEY, price int REFERENCES bob.price ON DELETE CASCADE)",
              "CREATE INDEX ON item (price); TRUNCATE item", "ALTER TABLE item ADD note text",
              "CREATE TEMP TABLE cart AS SELECT id FROM bob.price", "INSERT INTO item (price) SELECT id FROM cart",
              "DROP TABLE cart", "ALTER ROLE alice PASSWORD 'new'",
              "CREATE TYPE span AS RANGE (subtype = int)", "DROP TYPE span",
              "CREATE STATISTICS own ON id, price FROM item")
    bob.sql("DELETE FROM price WHERE n = 20")
    equal(alice.value("SELECT count(*) FROM item"), 1)
    alice.fails("42501", "ALTER ROLE alice RESET aerolith.organization")
    assert "Connect to node 2 or 3" in operator.database("postgres", "alice").fails(None, "SELECT 1")

    with contextlib.closing(bob.connect()) as connection:
        pid = connection.get_backend_pid()
        for function in "pg_cancel_backend", "pg_terminate_backend":
            assert "job of another node" in operator.fails("42501", f"SELECT {function}({pid})")
        equal(cluster.nodes[4].database("postgres", "bob").value(f"SELECT pg_terminate_backend({pid})"), True)

    skipped = faulty.data / "failpoints/privileges.skipped"
    skipped.parent.mkdir(exist_ok=True)
    skipped.touch()
    assert 'rows of relation "price"' in alice.fails("42501", "UPDATE bob.price SET n = 0")
    assert 'change to role "alice"' in alice.fails("42501", "ALTER ROLE alice SUPERUSER")
    assert 'statistics object "spy"' in alice.fails("42501", "CREATE STATISTICS spy ON id, n FROM bob.price")
    skipped.unlink()
    equal(bob.sql("UPDATE price SET n = n + 1 RETURNING n"), [(11,)])
    alice.sql("DROP TABLE item")
    operator.sql("ALTER ROLE postgres RESET aerolith.organization")

    operator.fails("0A000", "SELECT aerolith.set_cluster_setting('work_mem', '1MB')")
    operator.fails("0A000", "SELECT aerolith.set_cluster_hba('host all all all trust')")
    operator.sql("GRANT pg_operate_cluster TO alice")
    alice.fails("42501", "SELECT aerolith.scrub()")
    operator.sql("GRANT EXECUTE ON FUNCTION aerolith.scrub() TO pg_operate_cluster")
    retry(alice, "SELECT aerolith.scrub()")
    alice.sql("ALTER NODE 2 DRAIN")
    faulty.database("postgres", "alice").sql("ALTER NODE 2 RESUME")


def test_commits_survive_changes_of_mode_and_a_crash(cluster):
    outsider = cluster.nodes[4]
    outsider.sql("BEGIN; UPDATE account SET n = 9 WHERE id = 9", "PREPARE TRANSACTION 'kept'")
    for mode in "crash", "byzantine":
        with transfers(cluster):
            change_mode(cluster, mode)
    with transfers(cluster):
        cluster.nodes[1].kill()
    wait_until(lambda: "--label replaces=2" in run(BINARY, "cluster", "status", "--host", WORK, "--port", outsider.port),
               "the advice of byzantine mode")
    equal(retry(outsider, "SELECT id FROM account WHERE id = 9 FOR UPDATE SKIP LOCKED"), [])
    retry(outsider, "COMMIT PREPARED 'kept'")
    cluster.nodes[1].start()
    cluster.nodes[1].wait_for("SELECT n FROM account WHERE id = 9", 9)
    for node in cluster.nodes:
        assert "deposing" not in node.log.read_text()


def test_a_member_is_salvaged(cluster):
    survivor, salvaged = cluster.nodes[0], Node(start=False)
    with transfers(cluster):
        survivor.kill()
    run(BINARY, "cluster", "recover", "--data-dir", survivor.data, "--into", salvaged.data, "--uncertain-transactions=keep")
    survivor.start()
    salvaged.start()
    assert salvaged.value("SELECT n > 0 AND n = (SELECT count(*) FROM journal) FROM account WHERE id = 0")


class ByzantineCluster(Cluster):
    def settings_of(self, number):
        return ["replication byzantine"]


def convict_node_4(cluster, lie, groups, attempt, offence):
    """Lets node 4 lead `groups` and tell `lie`, and repeats `attempt` until it is caught. Checks the evidence."""
    liar = cluster.nodes[3]
    (liar.data / "failpoints").mkdir(exist_ok=True)
    (liar.data / "failpoints" / lie).touch()

    def is_caught():
        try:
            if cluster.value("SELECT count(*) FROM aerolith.evidence"):
                return True
            if all(cluster.value(f"SELECT aerolith.transfer_leadership({group}, 4)") for group in groups):
                attempt()
        except psycopg2.Error as error:
            if "granted a conflicting lock" in str(error):
                return True
        # Another transfer to the node would have to time out.
        return ": it logged " in cluster.nodes[0].log.read_text()

    wait_until(is_caught, f"the effect of {lie}")
    for node in cluster.nodes:
        if node is not liar:
            node.wait_for(f"SELECT node, violation, consensus_group IN ({str(groups)[1:-1]}) FROM aerolith.evidence",
                          [(4, offence, True)])
            wait_until(lambda: "node 4 is proven faulty" in node.log.read_text(), "the alert")
    retry(cluster, "CREATE TABLE IF NOT EXISTS afterwards (n int)", "INSERT INTO afterwards VALUES (1)")
    cluster.wait_for("SELECT count(*) FROM aerolith.raft_groups WHERE leader = 4", 0)


def break_a_foreign_key(cluster, groups):
    retry(cluster, "CREATE TABLE IF NOT EXISTS parent (id int PRIMARY KEY)",
          "CREATE TABLE IF NOT EXISTS child (parent int REFERENCES parent)")
    keys = itertools.count()

    def attempt():
        key = next(keys)
        cluster.sql(f"INSERT INTO parent VALUES ({key})")
        with contextlib.closing(cluster.nodes[0].connect()) as one, contextlib.closing(cluster.nodes[1].connect()) as two:
            one.cursor().execute(f"BEGIN; INSERT INTO child VALUES ({key})")
            two.cursor().execute(f"BEGIN; SET lock_timeout = '2s'; DELETE FROM parent WHERE id = {key}")
            one.cursor().execute("COMMIT")
            two.cursor().execute("COMMIT")
        raise AssertionError("both the child and the deletion of its parent have committed")

    convict_node_4(cluster, "lie.grant_row_locks", groups, attempt, "let two transactions commit under conflicting locks")
    equal(retry(cluster, "SELECT * FROM child WHERE parent NOT IN (SELECT id FROM parent)"), [])


def share_an_advisory_lock(cluster):
    """The leaders of commit groups grant the locks on the rows of tables, but the system group's leader grants this one."""
    retry(cluster, "CREATE TABLE IF NOT EXISTS holder (n int)")

    def attempt():
        with contextlib.closing(cluster.nodes[0].connect()) as one, contextlib.closing(cluster.nodes[1].connect()) as two:
            for each in one, two:
                each.cursor().execute("BEGIN; SET lock_timeout = '2s'; SELECT pg_advisory_xact_lock(1); "
                                      "INSERT INTO holder VALUES (1)")
            one.cursor().execute("COMMIT")
            two.cursor().execute("COMMIT")
        raise AssertionError("both holders of the lock have committed")

    convict_node_4(cluster, "lie.grant_row_locks", [1], attempt, "let two transactions commit under conflicting locks")


def check_proof(cluster, node):
    proof, file = json.loads(node.value("SELECT proof FROM aerolith.evidence")), WORK / "proof.json"
    verify = BINARY, "verify", file, "--ca", cluster.authority / "ca.crt"
    file.write_text(json.dumps(proof))
    assert "The proof is valid: node 4 " in run(*verify)
    digits, middle = proof["evidence"], len(proof["evidence"]) // 2
    for change in {"node": 3}, {"evidence": digits[:middle] + "01"[digits[middle] == "0"] + digits[middle + 1:]}:
        file.write_text(json.dumps(proof | change))
        run(*verify, status=1)


def test_a_lying_group_leader_is_named(cluster):
    groups = retry(cluster, """SELECT consensus_group FROM aerolith.replicas
                               WHERE consensus_group > 1 AND node = 4 AND role = 'voter'""")
    break_a_foreign_key(cluster, [group for (group,) in groups])
    # A node that cannot learn the liar's certificate from a connection still has the proof.
    cluster.nodes[3].kill()
    cluster.nodes[4].kill()
    cluster.nodes[4].start()
    cluster.nodes[4].wait_for("SELECT node FROM aerolith.evidence", 4)
    check_proof(cluster, cluster.nodes[4])


def test_a_lying_system_leader_is_named(cluster):
    cluster.kill()
    for lie, offence in (("lie.grant_row_locks", None), ("lie.malformed_entry", "logged an invalid entry"),
                         ("lie.unsigned_commit", "logged a commit that its gateway has not signed")):
        cluster = ByzantineCluster(4, "--failpoints", timeout_scale=2)
        cluster.wait_for("SELECT count(*) FROM aerolith.nodes WHERE role = 'voter'", 4)
        if offence:
            convict_node_4(cluster, lie, [1], lambda: cluster.sql("CREATE TABLE t (); DROP TABLE t"), offence)
        else:
            share_an_advisory_lock(cluster)
        check_proof(cluster, cluster.nodes[0])
        cluster.kill()


run_tests(TrustingCluster(5, "--failpoints", timeout_scale=3))
