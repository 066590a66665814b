"""Tests the job of CREATE MODEL, its libraries and dumps of models; see docs/guides/models.md."""

import os
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from byzantine import armed
from servers import WORK, Node, equal, run, run_tests, wait_until

POINTS = """CREATE TABLE point_row AS
            SELECT n % 37 AS x, 'it''s ' || n % 3 AS kind, n % 37 > 11 * (n % 3) AS label FROM generate_series(1, 400) n"""


def create(name, model_type, options="", query="TABLE point_row"):
    return f"CREATE MODEL {name} OPTIONS (model_type = '{model_type}'{options}) AS {query}"


def job(column, name):
    return f"SELECT {column} FROM aerolith.jobs WHERE kind = 'CREATE MODEL' AND target = '{name}'"


def test_a_library_is_loaded_when_it_is_used(node):
    maps = Path(f"/proc/{node.process.pid}/maps")
    node.sql(POINTS, create("clusters", "kmeans"))
    assert "libxgboost" not in maps.read_text() and "liblinear" not in maps.read_text()
    broken = WORK / "libraries/libxgboost.so.0"
    broken.touch()
    assert "libxgboost.so.0" in node.fails("58P01", create("trees", "boosted_tree_classifier"))
    broken.unlink()
    node.sql(create("trees", "boosted_tree_classifier", ", max_iterations = 10"))
    assert "libxgboost" in maps.read_text()


def test_the_job_resumes_after_a_crash_as_its_role(node):
    node.sql("CREATE ROLE analyst", "GRANT CREATE ON SCHEMA public TO analyst", "GRANT SELECT ON point_row TO analyst",
             "ALTER TABLE point_row ENABLE ROW LEVEL SECURITY",
             "CREATE POLICY some_rows ON point_row USING (x < current_setting('app.below')::int)")
    with ThreadPoolExecutor() as pool, armed(node, "model.rows_read") as reached:
        client = pool.submit(node.sql, "SET ROLE analyst", "SET app.below = 30", create("resumed", "logistic_reg"))
        wait_until(lambda: reached.stat().st_size)
        node.kill()
        assert client.exception()
    node.start()
    node.wait_for(job("state", "resumed"), "done")
    equal(node.sql("SELECT owner, training_rows + evaluation_rows FROM aerolith.models WHERE model_name = 'resumed'"),
          [("analyst", node.value("SELECT count(*) FROM point_row WHERE x < 30"))])


def test_a_paused_job_continues_in_the_background(node):
    node.sql("CREATE TABLE event (tag text)", """CREATE FUNCTION note() RETURNS event_trigger SECURITY DEFINER LANGUAGE plpgsql
             AS 'BEGIN INSERT INTO event VALUES (tg_tag); END'""",
             "CREATE EVENT TRIGGER note ON ddl_command_end WHEN tag IN ('CREATE MODEL') EXECUTE FUNCTION note()")
    with ThreadPoolExecutor() as pool, armed(node, "model.rows_read") as reached:
        client = pool.submit(node.fails, "57014", create("paused", "logistic_reg"))
        wait_until(lambda: reached.stat().st_size)
        node.sql("BEGIN; LOCK point_row NOWAIT; COMMIT")
        number = node.value(job("job", "paused"))
        node.sql(f"PAUSE JOB {number}")
        client.result()
    node.fails("42704", "DROP MODEL paused")
    node.sql(f"RESUME JOB {number}")
    node.wait_for(job("state", "paused"), "done")
    equal(node.value("SELECT paused(36, 'it''s 0')"), True)
    equal(node.sql("TABLE event"), [("CREATE MODEL",)])


def test_training_shows_progress_and_can_be_cancelled(node):
    rows = "SELECT n AS x, n % 100 AS label FROM generate_series(1, 20000) n"
    endless = create("endless", "boosted_tree_classifier", ", max_iterations = 2000, max_tree_depth = 1", rows)
    with ThreadPoolExecutor() as pool:
        client = pool.submit(node.fails, "57014", endless)
        node.wait_for(job("done > 0 AND total = 100 * 2000", "endless"))
        node.sql(f"CANCEL JOB {node.value(job('job', 'endless'))}")
        client.result()
    node.wait_for(job("state", "endless"), "cancelled")


def test_training_stays_within_the_memory_limit(node):
    rows = "SELECT array_fill(n, '{5000}') AS x, n AS label FROM generate_series(1, 300) n"
    node.fails("53200", create("huge", "boosted_tree_regressor", ", max_tree_depth = 16", rows))


def test_the_budget_of_the_catalog_includes_the_loaded_model(node):
    used = "SELECT bytes FROM aerolith.catalog_memory WHERE role = 'analyst'"
    before = node.value(used)
    node.sql("SET ROLE analyst", create("wide", "kmeans", query="SELECT array_fill(n, '{5000}') FROM generate_series(1, 5) n"))
    assert node.value(used) - before > 3 * node.value("SELECT length(prosrc) FROM pg_proc WHERE proname = 'wide'")


def test_a_dump_restores_models_without_their_rows(node):
    node.sql("COMMENT ON MODEL trees IS 'ten trees'", "GRANT EXECUTE ON MODEL trees TO analyst",
             """CREATE VIEW answers AS SELECT x, predict('clusters', x, kind, true), trees(x, kind),
                    predict_probability('resumed', true, v.*) AS linear, predict_probability('trees', false, v.*) AS boosted
                FROM (SELECT n AS x, 'it''s ' || n % 4 AS kind FROM generate_series(1, 40) n) v""",
             "DROP TABLE point_row")
    copy = node.create_database("restored")
    run("/usr/lib/postgresql/15/bin/pg_dump", "-f", WORK / "models.sql", node.conninfo)
    run("psql", "-X", "-v", "ON_ERROR_STOP=1", "-f", WORK / "models.sql", copy.conninfo)
    for query in ("TABLE answers", """SELECT to_jsonb(m) - 'oid', proacl::text, obj_description(oid, 'pg_proc')
                                      FROM aerolith.models m JOIN pg_proc USING (oid) ORDER BY model_name"""):
        assert node.sql(query)
        equal(copy.sql(query), node.sql(query))


# The loader searches this folder first, and ignores it for good if it does not exist at the start.
(WORK / "libraries").mkdir()
os.environ["LD_LIBRARY_PATH"] = str(WORK / "libraries")
run_tests(Node("--failpoints", "--memory-limit", "1GB"))
