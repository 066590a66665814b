// The pg_stat_progress_* views, read at another node while each command is paused.
#include "harness/failpoint.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

class ProgressRehearsal {
  public:
    explicit ProgressRehearsal(Cluster& cluster)
        : cluster_(cluster), observer_(cluster.conninfo(1)), worker_(cluster.conninfo(2)) {
        // gate(n) waits at row 3,000 while the observer holds the advisory lock.
        worker_.ask(
            "CREATE ROLE stranger; CREATE ROLE reader IN ROLE pg_read_all_stats;"
            "CREATE FUNCTION gate(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS "
            "'BEGIN IF n = 3000 THEN PERFORM pg_advisory_xact_lock_shared(7); END IF; RETURN n; "
            "END';"
            "CREATE TABLE t (n int) WITH (autovacuum_enabled = off);"
            "INSERT INTO t SELECT generate_series(1, 6000);"
            "CREATE TABLE p (n int) PARTITION BY RANGE (n);"
            "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (1) TO (100);"
            "CREATE TABLE p2 PARTITION OF p DEFAULT; INSERT INTO p VALUES (1), (3000);"
            "CREATE TABLE copied (n int CHECK (gate(n) > 0))");
    }

    void copy() {
        const TemporaryDirectory scratch;
        const std::string file = scratch.path() + "/rows";
        gated(fmt::format("COPY (SELECT gate(n) FROM t) TO '{}'", file), "copy",
              "relid, command, type, tuples_processed BETWEEN 1 AND 2999", "0|COPY TO|FILE|t");
        gated(fmt::format("COPY copied FROM '{}' WHERE n % 2 = 0", file), "copy",
              "relid::regclass, command, bytes_total, bytes_processed > 0, "
              "tuples_processed BETWEEN 1 AND 1499, abs(tuples_excluded - tuples_processed) <= 1",
              fmt::format("copied|COPY FROM|{}|t|t|t", std::filesystem::file_size(file)));
    }

    void indexes() {
        const std::string columns =
            "relid::regclass, command, phase, index_relid > 0, tuples_total, "
            "tuples_done < 6000, blocks_total > 0";
        gated("CREATE INDEX i ON t (gate(n))", "create_index", columns,
              "t|CREATE INDEX|building index|t|6000|t|t");
        gated("REINDEX INDEX i", "create_index", columns, "t|REINDEX|building index|t|6000|t|t");
        gated("REINDEX INDEX CONCURRENTLY i", "create_index",
              "command, tuples_done BETWEEN 1 AND 2999", "REINDEX CONCURRENTLY|t");
        gated("CREATE INDEX ON p (gate(n))", "create_index",
              "relid::regclass, partitions_total, partitions_done", "p|2|1");
        gated("CLUSTER t USING i", "cluster",
              "relid::regclass, command, phase, cluster_index_relid::regclass, heap_tuples_written "
              "> 0",
              "t|CLUSTER|index scanning heap|i|t");

        observer_.ask("BEGIN; LOCK t IN ROW EXCLUSIVE MODE");
        worker_.connection().send("CREATE INDEX CONCURRENTLY ON t (n)");
        shows("create_index",
              "command, phase, lockers_total, current_locker_pid = pg_backend_pid()",
              "CREATE INDEX CONCURRENTLY|waiting for writers before build|1|t");
        observer_.ask("COMMIT");
        finish("create_index");
    }

    void maintenance() {
        paused("ANALYZE t", "analyze.rows_sampled", "analyze",
               "relid::regclass, phase, sample_blks_total > 0, sample_blks_scanned = "
               "sample_blks_total",
               "t|computing statistics|t|t");
        paused("ANALYZE p", "analyze.rows_sampled", "analyze",
               "relid::regclass, child_tables_total, child_tables_done", "p|2|2");
        paused("VACUUM t", "vacuum.storage_collected", "vacuum",
               "relid::regclass, phase, heap_blks_total > 0", "t|vacuuming heap|t");
    }

  private:
    void shows(const std::string& view, const std::string& columns, const std::string& expected) {
        const std::string from = fmt::format(" FROM pg_stat_progress_{} WHERE pid = {}", view,
                                             worker_.connection().process_id());
        observer_.await_rows("SELECT " + columns + from, expected);
        const std::string visible =
            "SELECT datname, (SELECT count(value) FROM json_each_text(to_json(v))) > 3 FROM "
            "(SELECT *" +
            from + ") v";
        observer_.expect_rows("SET ROLE stranger; " + visible, "postgres|f");
        observer_.expect_rows("SET ROLE reader; " + visible, "postgres|t");
        observer_.ask("RESET ROLE");
    }

    void finish(const std::string& view) {
        const std::optional<Answer> answer = worker_.connection().receive();
        expect(answer && answer->ok(), answer ? answer->summary() : "no answer");
        observer_.expect_rows("SELECT count(*) FROM pg_stat_progress_" + view, "0");
    }

    void gated(const std::string& sql, const std::string& view, const std::string& columns,
               const std::string& expected) {
        observer_.ask("SELECT pg_advisory_lock(7)");
        worker_.connection().send(sql);
        observer_.await_rows("SELECT count(*) FROM pg_locks WHERE NOT granted", "1");
        shows(view, columns, expected);
        observer_.ask("SELECT pg_advisory_unlock(7)");
        finish(view);
    }

    void paused(const std::string& sql, const std::string& failpoint, const std::string& view,
                const std::string& columns, const std::string& expected) {
        Failpoint pause(cluster_.data(2), failpoint);
        worker_.connection().send(sql);
        pause.wait_until_reached(worker_.connection());
        shows(view, columns, expected);
        pause.release();
        finish(view);
    }

    Cluster& cluster_;
    Client observer_, worker_;
};

}  // namespace

void progress(const std::string& binary, const std::string&) {
    Cluster cluster(binary, 3, {kStableLeader, "--failpoints"});
    ProgressRehearsal rehearsal(cluster);
    rehearsal.copy();
    rehearsal.indexes();
    rehearsal.maintenance();
}

}  // namespace aerolith::testing
