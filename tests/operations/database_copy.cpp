// Copies of databases, compared by pg_dump and then used.
#include <regex>

#include "harness/failpoint.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

std::string in_database(const std::string& conninfo, const std::string& name) {
    return conninfo + " dbname=" + name;
}

std::string dump_of_database(const std::string& conninfo, const std::string& name) {
    return output_of(fmt::format(TOOLS_OF_15 "pg_dump -d '{}' | grep -vE '^.(un)?restrict '",
                                 in_database(conninfo, name)));
}

/// Returns the dump of the new database "model".
std::string create_model(const std::string& conninfo) {
    Client admin(conninfo);
    admin.ask("CREATE ROLE keeper");
    admin.ask("CREATE DATABASE model");
    output_of(fmt::format(
        "psql -Xq -v ON_ERROR_STOP=1 -d '{0}' -f {1}/psql/schema.sql -f {1}/dump/data.sql "
        "-f {1}/dump/programs.sql -f {1}/operations/database_copy.sql",
        in_database(conninfo, "model"), AEROLITH_TESTS));
    return dump_of_database(conninfo, "model");
}

/// Checks what a dump does not show, and writes to the copy.
void expect_working_copy(const std::string& conninfo, const std::string& name) {
    Client client(in_database(conninfo, name));
    client.ask("SET search_path = cp, public; SET enable_seqscan = off");
    client.expect_rows(R"(SELECT count(*) FROM item WHERE doc @> '{"k": 3}')", "299");
    client.expect_rows("SELECT id FROM item WHERE to_tsvector('plain', body) @@ 'running & 7'",
                       "7");
    client.expect_rows("SELECT id FROM item WHERE name = 'NAME9'", "9");
    client.expect_rows("SELECT * FROM summary", "3000|2|1|(ok,{sad},item)|item");
    client.expect_rows(
        "SELECT (p).rel, (ps[1]).ms[2], (later).rel FROM nested WHERE rel = 'item'::regclass",
        "item|ok|item");
    client.expect_rows("SELECT p FROM nested WHERE best(ms) = 1", "(ok,{sad},item)");
    client.expect_rows("SELECT who, ms || 'ok'::mood FROM nested WHERE ms @> '{sad}'",
                       "keeper|{ok,NULL,sad,ok}");
    client.expect_rows("INSERT INTO split VALUES ('{ok}') RETURNING tableoid::regclass",
                       "split_ok");
    client.expect_rows(
        "SELECT most_common_vals FROM pg_stats WHERE tablename = 'item' AND attname = 'm'", "{ok}");
    client.expect_rows("INSERT INTO item DEFAULT VALUES RETURNING id > 3000, nextval('unused')",
                       "t|7");
    client.expect_error("INSERT INTO item (name) VALUES ('name1')", "23505");
    client.expect_error("INSERT INTO keyless VALUES (0)", "23503");
    client.expect_error("SELECT 'sad'::good", "23514");
    client.ask("INSERT INTO keyless SELECT n FROM keyless, generate_series(1, 3)");
    client.expect_rows("SELECT count(*) FROM keyless", "12000");
    client.expect_error("CREATE TABLE item_pkey ()", "42P07");
    client.expect_error("CREATE FUNCTION score(mood) RETURNS int RETURN 1", "42723");
    client.expect_error("CREATE CAST (mood AS int) WITH INOUT", "42710");
    client.expect_error("DROP FUNCTION plus", "2BP01");
    client.ask(
        "ALTER TYPE mood RENAME VALUE 'ok' TO 'fine'; TRUNCATE nested; SELECT lo_unlink(4242)");
}

void copies_are_independent(Server& server, const std::string& dump) {
    Client admin(server.conninfo());
    admin.ask("CREATE DATABASE first TEMPLATE model STRATEGY file_copy");
    admin.ask("CREATE DATABASE second TEMPLATE first");
    expect(dump_of_database(server.conninfo(), "first") == dump, "the copy has another dump");
    expect_working_copy(server.conninfo(), "first");
    expect(dump_of_database(server.conninfo(), "model") == dump, "the copy changed its source");
    admin.ask("DROP DATABASE first");
    admin.ask("DROP DATABASE model");
    admin.ask("VACUUM");
    // The new process knows no type of the dropped databases.
    server.restart(true);
    expect(dump_of_database(server.conninfo(), "second") == dump, "the copy needs its source");
    Client(server.conninfo()).ask("CREATE DATABASE model TEMPLATE second");
    expect_working_copy(server.conninfo(), "second");
}

void sessions_allow_a_copy(const std::string& conninfo) {
    Client inside(in_database(conninfo, "model"));
    Client(conninfo).ask("CREATE DATABASE busy TEMPLATE model");
    inside.ask("CREATE TEMP TABLE scratch (a int); CREATE DOMAIN pg_temp.passing AS int");
    inside.ask("CREATE DATABASE own TEMPLATE model");
    Client(in_database(conninfo, "own"))
        .expect_rows("SELECT count(*) FROM pg_class WHERE relname = 'scratch'", "0");
    inside.ask("CREATE TABLE lasting (a pg_temp.passing)");
    inside.expect_error("CREATE DATABASE dangling TEMPLATE model", "55000");
    inside.ask("DROP TABLE lasting");
}

void interrupted_copies_leave_nothing(Server& server, const std::string& dump) {
    const std::string create = "CREATE DATABASE cut TEMPLATE model",
                      count = "SELECT count(*) FROM pg_database WHERE datname = 'cut'";
    for (const std::string_view how : {"client", "job", "kill"}) {
        Client admin(server.conninfo()), worker(server.conninfo());
        const Failpoint pause(admin.ask("SHOW data_directory"), "database_copy.rows_written");
        worker.connection().send(create);
        pause.wait_until_reached(worker.connection());
        admin.expect_rows(count, "0");
        const std::string job = admin.ask(
            "SELECT job FROM aerolith.jobs WHERE kind = 'CREATE DATABASE' AND target = 'cut' "
            "AND state = 'running' AND done > 6000 AND total >= done");
        expect(!job.empty(), "the copy shows no progress");
        if (how == "kill") {
            server.restart(true);
            break;
        }
        if (how == "job")
            admin.ask("CANCEL JOB " + job);
        else
            worker.connection().cancel();
        expect_part(worker.connection().receive().value().summary(), "57014");
    }
    Client admin(server.conninfo());
    admin.expect_rows(count, "0");
    admin.ask(create);
    expect(dump_of_database(server.conninfo(), "cut") == dump, "the retry has another dump");
}

void copy_in_cluster(const std::string& binary) {
    Cluster cluster(binary, 3, {kStableLeader});
    const int leader = cluster.await_leader(1), follower = leader % 3 + 1, other = follower % 3 + 1;
    const std::string dump = create_model(cluster.conninfo(leader));
    Client(cluster.conninfo(follower)).ask("CREATE DATABASE first TEMPLATE model");
    expect(dump_of_database(cluster.conninfo(other), "first") == dump, "another dump in a cluster");
    expect_working_copy(cluster.conninfo(other), "first");
    const Client inside(in_database(cluster.conninfo(other), "model"));
    Client(cluster.conninfo(follower)).ask("CREATE DATABASE busy TEMPLATE model");
}

/// Both clusters have used the same OIDs and row ids, for different things.
void restore_in_other_cluster(const std::string& binary, const std::string& from,
                              const std::string& dump) {
    Cluster cluster(binary, 3, {kStableLeader});
    const int leader = cluster.await_leader(1), follower = leader % 3 + 1;
    Client admin(cluster.conninfo(follower));
    const std::string restore = "RESTORE DATABASE model FROM " + from;
    // The leader now has a block of row ids that rows of the backup have too.
    Client(cluster.conninfo(leader))
        .ask("CREATE TYPE other AS ENUM ('x'); CREATE TABLE busy AS SELECT 'x'::other");
    admin.expect_error(restore, "42704");
    admin.expect_rows("SELECT count(*) FROM pg_database WHERE datname = 'model'", "0");
    admin.ask("CREATE ROLE keeper; CREATE ROLE reader; CREATE ROLE writer; CREATE ROLE boss");
    admin.ask(restore);
    expect(dump_of_database(cluster.conninfo(leader), "model") == dump, "another dump elsewhere");
    expect_working_copy(cluster.conninfo(leader), "model");
    admin.expect_rows("TABLE busy", "x");
    admin.expect_rows(
        "SELECT datdba::regrole, datconnlimit, setrole::regrole, setconfig FROM pg_database "
        "JOIN pg_db_role_setting ON setdatabase = oid WHERE datname = 'model' ORDER BY setrole",
        "keeper|9|-|{work_mem=5MB} keeper|9|keeper|{work_mem=6MB}");
}

}  // namespace

void database_restore(const std::string& binary, const std::string&) {
    const TemporaryDirectory folder;
    const std::string place = "file://" + folder.path(), from = "'" + place + "'";
    const auto server =
        start_server({.binary = binary, .options = {"-c", "aerolith.archive_interval=100ms"}});
    const std::string conninfo = server->conninfo(), first_dump = create_model(conninfo);
    Client admin(conninfo);
    admin.ask(
        "ALTER DATABASE model OWNER TO keeper; ALTER DATABASE model CONNECTION LIMIT 9;"
        "ALTER DATABASE model SET work_mem = '5MB';"
        "ALTER ROLE keeper IN DATABASE model SET work_mem = '6MB'");
    const Answer taken = admin.connection().execute("BACKUP CLUSTER TO " + from);
    const std::string first = fmt::format("backup = '{}'", taken.rows.at(0).at(0).value());
    admin.ask("ALTER SYSTEM SET aerolith.backup_to = " + from);
    admin.ask("SELECT pg_reload_conf()");

    Client model(in_database(conninfo, "model"));
    model.ask(
        "DELETE FROM cp.hashed WHERE id > 50; UPDATE cp.nested SET gs = '{ok}';"
        "CREATE TABLE added AS SELECT ms FROM cp.nested; SELECT lo_put(4242, 0, 'L')");
    const std::string later_dump = dump_of_database(conninfo, "model");
    const std::string moment = model.ask("SELECT clock_timestamp() FROM pg_sleep(0.002)");
    model.ask("SELECT pg_sleep(0.002); DROP SCHEMA cp CASCADE");
    await_archived(admin, place, moment);

    const std::string restore = "RESTORE DATABASE model FROM " + from;
    admin.expect_error(restore, "42P04");
    admin.expect_error("RESTORE DATABASE model, postgres FROM " + from + " WITH (new_db_name = a)",
                       "42601");
    admin.ask(fmt::format("{} WITH (new_db_name = early, {})", restore, first));
    admin.ask(fmt::format("{} WITH (new_db_name = 'late', until = '{}')", restore, moment));
    server->restart(true);
    expect(dump_of_database(server->conninfo(), "early") == first_dump,
           "another dump of the backup");
    // The archive restores sequences as after a crash.
    const auto without_setval = [](const std::string& dump) {
        return std::regex_replace(dump, std::regex("SELECT pg_catalog.setval.*"), "");
    };
    expect(
        without_setval(dump_of_database(server->conninfo(), "late")) == without_setval(later_dump),
        "another dump of the point in time");
    expect_working_copy(server->conninfo(), "late");
    restore_in_other_cluster(binary, fmt::format("{} WITH ({})", from, first), first_dump);
}

void database_copy(const std::string& binary, const std::string&) {
    const auto server = start_server({.binary = binary, .options = {"--failpoints"}});
    const std::string dump = create_model(server->conninfo());
    copies_are_independent(*server, dump);
    sessions_allow_a_copy(server->conninfo());
    interrupted_copies_leave_nothing(*server, dump);
    copy_in_cluster(binary);
}

}  // namespace aerolith::testing
