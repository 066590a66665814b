// Row expiry as a background job. tests/sql/aerolith/row_expiry.slt covers the options and the SQL.
#include <signal.h>

#include "harness/failpoint.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

constexpr const char* kSelected = "expiry.rows_selected";
constexpr const char* kUnfinished =
    "SELECT job FROM aerolith.jobs WHERE kind = 'ROW EXPIRY' AND finished IS NULL";

/// Creates a paused table with 100 expired rows and one that stays.
void create_expiring(Client& client) {
    client.ask(R"(
        DROP TABLE IF EXISTS token;
        CREATE TABLE token (id int PRIMARY KEY, ends timestamptz) WITH (ttl_pause,
            ttl_expiration_expression = 'ends', ttl_job_cron = '@every 1s', ttl_select_batch_size = 10);
        INSERT INTO token SELECT g, CASE WHEN g > 0 THEN timestamptz 'epoch' END FROM generate_series(0, 100) g)");
}

/// Returns the number of a scheduled job that has selected its first rows.
std::string start_expiry(Client& client, const Failpoint& pause) {
    client.ask("ALTER TABLE token RESET (ttl_pause)");
    pause.wait_until_reached();
    return client.ask(kUnfinished);
}

void await_job_state(Client& client, const std::string& job, const std::string& state) {
    client.await_rows("SELECT state FROM aerolith.jobs WHERE job = " + job, state);
}

void expiry_is_rechecked_and_steered(Client& client, const std::string& data) {
    create_expiring(client);
    Failpoint pause(data, kSelected);
    const std::string job = start_expiry(client, pause);
    client.ask("ALTER TABLE token SET (ttl_job_cron = '@every 1 year')");
    client.ask("PAUSE JOB " + job);
    await_job_state(client, job, "paused");
    client.expect_rows("SELECT count(*) FROM token", "101");
    pause.release();
    Failpoint again(data, kSelected);
    client.ask("RESUME JOB " + job);
    again.wait_until_reached();
    client.ask("UPDATE token SET ends = 'infinity' WHERE id = 1");
    again.release();
    await_job_state(client, job, "done");
    client.expect_rows("SELECT id FROM token ORDER BY id", "0 1");
}

void changed_options_stop_expiry(Client& client, const std::string& data) {
    for (const std::string change : {"RESET (ttl)", "SET (ttl_pause)"}) {
        create_expiring(client);
        Failpoint pause(data, kSelected);
        const std::string job = start_expiry(client, pause);
        client.ask("ALTER TABLE token " + change);
        pause.release();
        await_job_state(client, job, "done");
        client.expect_rows("SELECT count(*) FROM token", "101");
    }
}

void expiry_keeps_its_rate(Client& client) {
    create_expiring(client);
    client.ask("ALTER TABLE token SET (ttl_delete_rate_limit = 100)");
    client.expect_rows("SELECT aerolith.expire_rows('token'), clock_timestamp() - now() > '0.9 s'",
                       "100|t");
}

void expiry_can_be_suspended(const std::string& conninfo) {
    Client admin(conninfo);
    admin.ask("CREATE ROLE copier");
    admin.ask("CREATE DATABASE suspended");
    admin.ask("ALTER DATABASE suspended SET aerolith.scheduled_expiry = off");
    {
        Client client(conninfo + " dbname=suspended");
        create_expiring(client);
        client.ask("ALTER TABLE token RENAME TO kept; ALTER TABLE kept RESET (ttl_pause)");
        client.await_rows(
            "SELECT count(*) > 0 FROM aerolith.jobs WHERE target = 'kept' AND state = 'done'", "t");
        client.expect_rows("SELECT count(*) FROM kept", "101");
        admin.ask("ALTER DATABASE suspended RESET aerolith.scheduled_expiry");
        client.await_rows("SELECT count(*) FROM kept", "1");
    }
    admin.ask("CREATE DATABASE copied TEMPLATE suspended OWNER copier");
    Client(conninfo + " dbname=copied")
        .expect_rows(
            "SELECT 'ttl_pause=true' = ANY (reloptions) FROM pg_class WHERE relname = 'kept'", "t");
    admin.ask("DROP DATABASE suspended WITH (FORCE)");
}

void one_owner_cannot_stop_expiry(Client& client) {
    client.ask("CREATE ROLE slow; CREATE SCHEMA AUTHORIZATION slow; SET ROLE slow");
    for (int table = 0; table < 4; ++table)
        client.ask(
            fmt::format("CREATE TABLE slow.t{0} (ends timestamptz) WITH (ttl_expiration_expression "
                        "= 'ends', ttl_job_cron = '@every 1s', "
                        "ttl_delete_rate_limit = 1);"
                        "INSERT INTO slow.t{0} SELECT 'epoch' FROM generate_series(1, 10000)",
                        table));
    client.ask("RESET ROLE");
    client.await_rows(fmt::format("SELECT count(*) >= 2 FROM ({}) jobs", kUnfinished), "t");
    create_expiring(client);
    client.ask("ALTER TABLE token RESET (ttl_pause)");
    client.await_rows("SELECT count(*) FROM token", "1");
    client.ask("DROP SCHEMA slow CASCADE; DROP TABLE token");
    client.await_rows(kUnfinished, "");
}

void expiry_survives_a_crash(Server& server, const std::string& data) {
    Client before(server.conninfo());
    create_expiring(before);
    Failpoint pause(data, kSelected);
    const std::string job = start_expiry(before, pause);
    before.ask("ALTER TABLE token SET (ttl_job_cron = '@every 1 year')");
    server.restart(true);
    pause.release();
    Client client(server.conninfo());
    await_job_state(client, job, "done");
    client.expect_rows("SELECT id FROM token", "0");
}

/// A running job prevents neither a copy nor DROP DATABASE, and dumps and copies keep the options.
void expiry_follows_its_database(const std::string& conninfo, const std::string& data) {
    Client admin(conninfo);
    admin.ask("CREATE DATABASE original");
    {
        Client client(conninfo + " dbname=original");
        create_expiring(client);
        client.ask(R"(
            CREATE FUNCTION same(timestamptz) RETURNS timestamptz RETURN $1;
            ALTER TABLE token SET (ttl_expiration_expression = $$same(ends) + '1 h'$$, ttl_delete_rate_limit = 1))");
        admin.ask("CREATE DATABASE dumped");
        output_of(fmt::format(TOOLS_OF_15 "pg_dump -d '{0} dbname=original' | psql -Xq -v "
                                          "ON_ERROR_STOP=1 '{0} dbname=dumped'",
                              conninfo));
        const Failpoint pause(data, kSelected);
        start_expiry(client, pause);
    }
    admin.ask("CREATE DATABASE cloned TEMPLATE original");
    admin.ask("DROP DATABASE original");
    for (const std::string name : {"dumped", "cloned"}) {
        Client client(conninfo + " dbname=" + name);
        client.ask("ALTER TABLE token RESET (ttl_pause, ttl_delete_rate_limit)");
        client.await_rows("SELECT count(*) FROM token", "1");
        client.ask("DROP TABLE token");
    }
}

/// The owner of a database must not get a trigger of another role to call the owner's function.
void expiry_distrusts_the_search_path(const std::string& conninfo) {
    Client admin(conninfo);
    admin.ask("CREATE ROLE landlord");
    admin.ask("CREATE DATABASE rented");
    Client client(conninfo + " dbname=rented");
    create_expiring(client);
    client.ask(R"(
        CREATE TABLE paths (path text);
        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO public.paths VALUES (current_setting('search_path')); RETURN NULL; END $$;
        CREATE TRIGGER note AFTER DELETE ON token EXECUTE FUNCTION note();
        ALTER DATABASE rented SET search_path = chosen;
        ALTER DATABASE rented OWNER TO landlord)");
    client.ask("SELECT aerolith.expire_rows('token')");
    client.expect_rows("SELECT DISTINCT path FROM paths", "pg_catalog, pg_temp");
    client.ask(
        "ALTER TABLE token OWNER TO landlord; GRANT ALL ON paths TO landlord; TRUNCATE paths");
    client.ask("UPDATE token SET ends = 'epoch'");
    client.ask("SELECT aerolith.expire_rows('token')");
    client.expect_rows("TABLE paths", "chosen");
}

void expiry_survives_a_failover(const std::string& binary) {
    Cluster cluster(binary, 3, {"--failpoints", kStableLeader});
    const int leader = cluster.await_leader(1), follower = leader % 3 + 1;
    Client client(cluster.conninfo(follower));
    create_expiring(client);
    client.expect_rows("SELECT aerolith.expire_rows('token')", "100");
    create_expiring(client);
    const Failpoint pause(cluster.data(leader), kSelected);
    const std::string job = start_expiry(client, pause);
    client.ask("ALTER TABLE token SET (ttl_job_cron = '@every 1 year')");
    cluster.signal(leader, SIGKILL);
    await(cluster, follower, "SELECT state FROM aerolith.jobs WHERE job = " + job, "done");
    client.expect_rows("SELECT id FROM token", "0");
}

}  // namespace

void row_expiry(const std::string& binary, const std::string&) {
    const auto server = start_server({.binary = binary, .options = {"--failpoints"}});
    Client client(server->conninfo());
    const std::string data = client.ask("SHOW data_directory");
    expiry_is_rechecked_and_steered(client, data);
    changed_options_stop_expiry(client, data);
    expiry_keeps_its_rate(client);
    one_owner_cannot_stop_expiry(client);
    expiry_can_be_suspended(server->conninfo());
    expiry_survives_a_crash(*server, data);
    expiry_follows_its_database(server->conninfo(), data);
    expiry_distrusts_the_search_path(server->conninfo());
    expiry_survives_a_failover(binary);
}

}  // namespace aerolith::testing
