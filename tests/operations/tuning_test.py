"""Tests the plan history, pinned plans and the index advisor; see docs/guides/plan-stability.md and index-advisor.md."""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import WORK, Node, TrustingCluster, equal, run_tests, wait_until

SALES = """CREATE TABLE sale AS SELECT n AS id, n % 5000 AS customer, n % 7 AS kind, md5(n::text) AS note,
               jsonb_build_object('shop', n % 4000) AS doc FROM generate_series(1, 40000) n"""
OF_CUSTOMER = "SELECT max(note) FROM sale WHERE customer = 7"
PLANS = "FROM aerolith.plan_history WHERE database = current_database() AND query LIKE 'SELECT max(note)%'"


def shop(cluster, name, *statements):
    """Returns a new database with the table sale, as seen from the first and from the last node."""
    first = cluster.nodes[0].create_database(name)
    first.sql(SALES, *statements, "ANALYZE")
    return first, cluster.nodes[-1].database(name)


def plan(database, statement=OF_CUSTOMER):
    return "\n".join(line for line, in database.sql("EXPLAIN " + statement))


def test_a_slower_plan_is_flagged_and_reverted(cluster):
    first, last = shop(cluster, "regressed", "CREATE INDEX by_customer ON sale (customer)")
    # The condition is so slow that no delay of the good plan can hide the difference.
    slow = "SELECT max(note) FROM sale WHERE customer + 0 * length(repeat(note, 2000)) = 7"
    first.sql("CREATE INDEX by_formula ON sale ((customer + 0 * length(repeat(note, 2000))))", "ANALYZE")
    first.sql(*[slow] * 10)
    last.wait_for(f"SELECT sum(calls) {PLANS}", 10)
    without_indexes = ["SET enable_indexscan = off", "SET enable_bitmapscan = off"]

    def is_flagged():
        last.sql(*without_indexes, slow)
        return first.sql(f"SELECT hints {PLANS} AND slowdown > 1.5") == [("SeqScan(sale)",)]

    wait_until(is_flagged)
    first.sql("SELECT aerolith.set_cluster_setting('aerolith.auto_revert_plans', 'on')")
    last.wait_for("SELECT hints ~ 'by_formula', is_automatic FROM aerolith.pinned_plans", [(True, True)])
    first.sql("SELECT aerolith.set_cluster_setting('aerolith.auto_revert_plans', 'off')")
    assert "by_formula" in str(last.sql(*without_indexes, "EXPLAIN " + slow))


def test_a_pin_steers_all_nodes_until_it_is_unusable(cluster):
    first, last = shop(cluster, "pinned", "CREATE INDEX by_customer ON sale (customer)")
    first.sql("/*+ SeqScan(sale) */ " + OF_CUSTOMER.replace("7", "8"), OF_CUSTOMER)
    last.wait_for("SELECT count(*) FROM aerolith.plan_history WHERE database = 'pinned' AND query ~ 'max.note'", 2)
    plans = {"by_customer" in hints: ids for hints, *ids in last.sql(
        "SELECT hints, queryid, planid FROM aerolith.plan_history WHERE database = 'pinned' AND query ~ 'max.note'")}
    first.sql("SELECT aerolith.pin_plan({}, {})".format(*plans[False]))
    assert "Seq Scan" in plan(last)
    first.sql("SELECT aerolith.pin_plan({}, {})".format(*plans[True]))
    assert "by_customer" in plan(last)
    expected = last.sql(OF_CUSTOMER)
    first.sql("DROP INDEX by_customer")
    equal(last.sql(OF_CUSTOMER), expected)
    cluster.nodes[0].kill()
    cluster.nodes[0].start()
    first.wait_for("SELECT count(*) FROM aerolith.pinned_plans", 1)
    equal(first.sql(f"SELECT aerolith.unpin_plan({plans[True][0]})"), [(True,)])
    equal(last.sql("SELECT * FROM aerolith.pinned_plans"), [])


def test_a_backup_contains_pins(cluster):
    first, _ = shop(cluster, "saved")
    first.sql("SELECT aerolith.pin_hints(4711, 'SeqScan(sale)')", f"BACKUP CLUSTER TO 'file://{WORK}/pins'")
    restored = Node()
    restored.sql(f"RESTORE CLUSTER FROM 'file://{WORK}/pins'")
    equal(restored.database("saved").sql("SELECT queryid, hints FROM aerolith.pinned_plans"), [(4711, "SeqScan(sale)")])


def test_the_advice_makes_the_workload_use_indexes(cluster):
    first, last = shop(cluster, "advised", "CREATE INDEX by_id ON sale (id)", "CREATE INDEX wider ON sale (id, kind)",
                       "CREATE ROLE clerk LOGIN", "CREATE EXTENSION postgis",
                       "CREATE TABLE keyed (id int PRIMARY KEY, n int)", "INSERT INTO keyed SELECT id, kind FROM sale",
                       "CREATE INDEX by_n ON keyed (n)")
    last.sql("SELECT count(srtext) FROM spatial_ref_sys", "SET enable_seqscan = off",
             *["SELECT id FROM keyed ORDER BY id LIMIT 3"] * 5)
    workload = [OF_CUSTOMER, "SELECT id FROM sale WHERE doc ->> 'shop' = '12'",
                "SELECT id FROM sale WHERE kind = 3 ORDER BY note DESC LIMIT 5"]
    last.sql(*workload * 20, "SELECT note FROM sale WHERE id = 5 AND kind = 5")
    first.wait_for("SELECT count(*) FROM aerolith.index_advice WHERE action = 'create' AND bytes > 0", len(workload))
    clerk = cluster.nodes[1].database("advised", "clerk")
    equal(clerk.sql("SELECT * FROM aerolith.index_advice WHERE action = 'create'"), [])
    equal(clerk.sql("SELECT * FROM aerolith.plan_history WHERE role <> 'clerk'"), [])
    advice = first.sql("SELECT command FROM aerolith.index_advice")
    assert ("DROP INDEX CONCURRENTLY public.by_id",) in advice, advice
    assert "keyed" not in str(advice) and "spatial" not in str(advice), advice
    first.sql(*[command for command, in advice], "ANALYZE")
    for statement in workload:
        assert "Seq Scan" not in plan(last, statement), statement
    equal(last.sql("SELECT command FROM aerolith.index_advice WHERE action = 'create'"), [])


def test_each_kind_of_search_gets_its_index(cluster):
    kinds = {  # by the keys of the index
        "btree (named text_pattern_ops)": "SELECT id FROM item WHERE named LIKE 'abc%'",
        "btree (note)": "SELECT id FROM sale WHERE note ~ '^abc'",
        "btree (sorted)": "SELECT id FROM item ORDER BY sorted LIMIT 3",
        "btree (seen NULLS FIRST)": "SELECT id FROM item ORDER BY seen DESC NULLS LAST LIMIT 3",
        "btree (kind, id)": "SELECT id FROM sale WHERE kind = 3 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED",
        "btree (address)": "SELECT id FROM item WHERE address <<= '10.0.7.0/28'",
        "gin (to_tsvector('simple'::regconfig, title))":
            "SELECT id FROM item, to_tsquery('simple', 'abc') q WHERE to_tsvector('simple', title) @@ q",
        "gin (to_tsvector('english'::regconfig, title))":
            "SELECT id FROM item WHERE to_tsvector('english', title) @@ to_tsquery('english', 'abc')",
        "btree ((doc ->> 'shop'))": "SELECT id FROM sale ORDER BY doc ->> 'shop' LIMIT 3",
        "btree (owner)": "DELETE FROM owner WHERE id = 0",
        "btree (at)": "SELECT max(at) FROM event",
    }
    first, last = shop(cluster, "kinds", "CREATE TABLE owner AS SELECT generate_series(0, 12000) AS id",
                       "ALTER TABLE owner ADD PRIMARY KEY (id)",
                       """CREATE TABLE item AS SELECT id, id AS owner, note COLLATE "en-x-icu" AS named, note COLLATE "en-x-icu" AS sorted,
                          note AS title, customer AS seen, '10.0.0.0'::inet + id AS address FROM sale WHERE id <= 12000""",
                       "ALTER TABLE item ADD FOREIGN KEY (owner) REFERENCES owner", "CREATE INDEX ON item (named)",
                       "CREATE TABLE event (kind int, at int) PARTITION BY LIST (kind)",
                       *[f"CREATE TABLE event_{kind} PARTITION OF event FOR VALUES IN ({kind})" for kind in range(7)],
                       "INSERT INTO event SELECT kind, id FROM sale")
    last.sql(*[f"BEGIN; {statement}; ROLLBACK" for statement in kinds.values()] * 5)
    first.wait_for("SELECT count(*) FROM aerolith.index_advice WHERE action = 'create'", len(kinds))
    commands = [command for command, in first.sql("SELECT command FROM aerolith.index_advice WHERE action = 'create'")]
    equal(sorted(command.split(" USING ")[1] for command in commands), sorted(kinds))
    first.sql(*commands, "ANALYZE")
    for statement in kinds.values():
        assert "Seq Scan" not in plan(last, statement), statement


def test_an_automatic_index_stays_only_if_it_helps(cluster):
    busy, _ = shop(cluster, "busy")
    idle, _ = shop(cluster, "idle")
    slow = "SELECT max(note) FROM sale WHERE customer = 7"
    
    busy.sql("SELECT aerolith.set_cluster_setting('aerolith.auto_index', 'on')")
    # The workload continues until the trial begins, because a new plan would replace the advice of the old one.
    wait_until(lambda: idle.sql(*[f"/*+ SeqScan(sale) */ {slow}"] * 20, "SELECT 1 FROM aerolith.index_trials"))
    wait_until(lambda: busy.sql(*[slow] * 20, f"SELECT 1 {PLANS} AND hints ~ 'auto_' AND calls > 200"))
    busy.sql("SELECT aerolith.set_cluster_setting('aerolith.index_trial_period', '1s')")
    for database, state, indexes in [(busy, "kept", 1), (idle, "dropped", 0)]:
        database.wait_for("SELECT min(state) FROM aerolith.index_trials", state)
        equal(database.value("SELECT count(*) FROM pg_indexes WHERE indexname ~ '^auto_'"), indexes)


run_tests(TrustingCluster(3, "-c", "aerolith.monitoring_write_interval=1s", "-c", "aerolith.tuning_interval=1s"))
