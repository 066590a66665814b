// Each fast path counts its hits, stops when it is disabled on a running server, and changes no result.
#include "harness/timing.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

constexpr const char* kSchema = R"(
    CREATE TABLE items AS SELECT g AS id, g AS n FROM generate_series(1, 5000) g;
    ALTER TABLE items ADD PRIMARY KEY (id);
    CREATE TABLE queue (id int PRIMARY KEY);
    INSERT INTO queue SELECT generate_series(1, 5000);
    CREATE TABLE tiny (id int PRIMARY KEY);
    INSERT INTO tiny VALUES (1), (2);
    CREATE TABLE others (id int);
    CREATE FUNCTION count_found(low int, high int) RETURNS int LANGUAGE plpgsql AS $$
    DECLARE total int := 0; value int;
    BEGIN
        FOR wanted IN low..high LOOP
            SELECT n INTO value FROM items WHERE id = wanted;
            IF FOUND THEN total := total + 1; END IF;
        END LOOP;
        RETURN total;
    END $$)";

struct Workload {
    const char* path;
    const char* sql;
    const char* rows;
};

/// The paths that depend on timing, such as polling, are only measured: see bench/fast_paths.sh.
constexpr Workload kWorkloads[] = {
    {"btree_memtable", "CHECKPOINT", ""},
    {"deleted_ranges", "SELECT min(id) FROM queue", "5000"},
    {"index_ceiling", "SELECT count_found(4991, 6000)", "10"},
    {"iterator_reuse", "SELECT sum((SELECT min(id) FROM items WHERE id > g)) FROM generate_series(1, 9) g", "54"},
    {"row_cache", "SELECT count_found(1, 10)", "10"},
    {"scalar_code", "DO $$ DECLARE n int := 1; BEGIN n := n + 1; ASSERT n = 2; END $$", ""},
    {"short_scan_cache",
     "SELECT sum((SELECT count(*) FROM tiny WHERE id BETWEEN g / 100 AND 2)) FROM "
     "generate_series(1, 99) g",
     "198"},
    {"unchanged_index", "UPDATE items SET n = n WHERE id = 2 RETURNING n", "2"},
};

/// Runs the workload on a snapshot that is older than another session's commit. Returns whether it had hits.
bool has_hits(const Workload& workload, Client& client, Client& other) {
    const std::string hits = fmt::format(
        "SELECT value FROM aerolith.node_metrics WHERE name = 'fast_path_hits' AND label = 'path "
        "{}'",
        workload.path);
    const std::string before = client.ask(hits);
    client.ask("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM tiny");
    other.ask("INSERT INTO others VALUES (1)");
    client.expect_rows(workload.sql, workload.rows);
    client.ask("COMMIT");
    return client.ask(hits) != before;
}

void disable(Client& client, const std::string& paths) {
    client.ask(fmt::format("ALTER SYSTEM SET aerolith.disabled_fast_paths = '{}'", paths));
    client.ask("SELECT pg_reload_conf()");
    client.await_rows("SHOW aerolith.disabled_fast_paths", paths);
}

}  // namespace

void fast_paths(const std::string& binary, const std::string&) {
    const auto server = start_server({.binary = binary});
    Client client(server->conninfo()), other(server->conninfo());
    client.ask(kSchema);
    client.ask("DELETE FROM queue WHERE id < 5000");
    for (const Workload& workload : kWorkloads) {
        disable(client, "");
        wait_until([&] { return has_hits(workload, client, other); },
                   fmt::format("{} has no hits", workload.path));
        disable(client, workload.path);
        wait_until([&] { return !has_hits(workload, client, other); },
                   fmt::format("{} has hits while disabled", workload.path));
    }

    // Writes invalidate the caches while they are disabled.
    disable(client, "all");
    client.ask(
        "UPDATE items SET n = -1 WHERE id = 3; INSERT INTO items VALUES (5500, 0); INSERT INTO "
        "queue VALUES (7); DELETE FROM tiny WHERE id = 2");
    disable(client, "");
    client.expect_rows(
        "SELECT (SELECT n FROM items WHERE id = 3), count_found(5001, 6000), (SELECT min(id) FROM "
        "queue), (SELECT count(*) FROM tiny WHERE id BETWEEN 0 AND 2)",
        "-1|1|7|1");

    client.expect_error("ALTER SYSTEM SET aerolith.disabled_fast_paths = 'row_cache, unknown'",
                        "22023");
    client.expect_error("SET aerolith.disabled_fast_paths = 'all'", "55P02");
}

}  // namespace aerolith::testing
