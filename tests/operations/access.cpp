// Access control that takes logins, several databases or several nodes. See docs/operations/security.md.
#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fstream>

#include "operations.h"

namespace aerolith::testing {
namespace {

/// Returns why the login fails; empty if it succeeds.
std::string login_problem(const std::string& conninfo) {
    std::string problem;
    return Connection::open(conninfo, &problem) ? "" : problem;
}

/// A TCP connection that never sends anything.
class SilentClient {
  public:
    explicit SilentClient(int port) : socket_(socket(AF_INET, SOCK_STREAM, 0)) {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_port = htons(static_cast<std::uint16_t>(port));
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        expect(connect(socket_, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0,
               "could not connect");
    }
    ~SilentClient() { close(socket_); }
    SilentClient(const SilentClient&) = delete;

  private:
    const int socket_;
};

void passwords_are_checked(Client& admin, const std::string& over_tcp) {
    admin.ask(
        "CREATE ROLE expired LOGIN PASSWORD 'x'; SET datestyle = 'ISO, DMY'; "
        "ALTER ROLE expired VALID UNTIL '31/01/2020'; RESET datestyle");
    expect_part(login_problem(over_tcp + " user=expired password=x"), "authentication failed");
    admin.ask("ALTER ROLE expired VALID UNTIL 'infinity'");
    Client(over_tcp + " user=expired password=x").expect_rows("SELECT current_user", "expired");
    for (const std::string user : {"by_md5", "in_clear", "by_scram"}) {
        const std::string hash = admin.ask(fmt::format("SELECT 'md5' || md5('secret{}')", user));
        admin.ask(fmt::format("CREATE ROLE {} LOGIN PASSWORD '{}'", user, hash));
        const std::string login = fmt::format("{} user={} password=", over_tcp, user);
        expect_part(login_problem(login + hash), "authentication failed");
        expect(login_problem(login + "secret").empty() == (user != "by_scram"),
               "MD5 login of " + user);
    }
}

void role_is_set_at_login(Client& admin, const std::string& conninfo) {
    admin.ask(
        "CREATE ROLE other LOGIN; CREATE ROLE member LOGIN IN ROLE app; ALTER ROLE member SET role "
        "= app");
    Client stepped_down(conninfo + " options='-c role=app'");
    stepped_down.ask("RESET ROLE");
    stepped_down.expect_rows("SELECT current_user, current_setting('is_superuser')", "app|off");
    expect_part(login_problem(conninfo + " user=other options='-c role=app'"),
                "permission denied to set role");
    Client(conninfo + " user=member")
        .expect_rows("SELECT current_user, session_user", "app|member");
    admin.ask("REVOKE app FROM member");
    Client(conninfo + " user=member").expect_rows("SELECT current_user", "member");
}

void databases_keep_their_rules(Client& admin, const std::string& conninfo) {
    admin.ask("CREATE ROLE tenant");
    Client model(conninfo + " dbname=template1");
    model.ask(
        "CREATE SCHEMA common; REVOKE EXECUTE ON FUNCTION pg_sleep FROM PUBLIC; "
        "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO app");
    model.ask("CREATE TABLE inherited AS SELECT 1 AS a");
    model.ask("CREATE DATABASE copied");
    Client copied(conninfo + " dbname=copied");
    copied.ask("CREATE TABLE common.t (a int); ALTER TABLE common.t OWNER TO tenant");
    const std::string sleeps =
        "SELECT has_function_privilege('app', 'pg_sleep(float8)', 'EXECUTE')";
    copied.expect_rows(sleeps + ", has_table_privilege('app', 'common.t', 'SELECT')", "f|t");
    admin.expect_rows(sleeps, "t");
    expect_part(output_of(fmt::format(TOOLS_OF_15 "pg_dump -s -d '{} dbname=copied'", conninfo)),
                "REVOKE ALL ON FUNCTION pg_catalog.pg_sleep(double precision) FROM PUBLIC");
    expect_part(admin.connection().execute("DROP ROLE tenant").detail,
                "1 object in database copied");
    copied.expect_rows("TABLE inherited", "1");
    admin.ask("CREATE DATABASE plain TEMPLATE template0");
}

/// The server takes 8 sessions, and has one.
void superusers_get_in(Client& admin, const std::string& conninfo, int port) {
    admin.await_rows("SELECT count(*) FROM pg_stat_activity", "1");
    std::vector<Client> clients;
    clients.reserve(4);
    for (int i = 0; i < 4; ++i) clients.emplace_back(conninfo + " user=app");
    expect_part(login_problem(conninfo + " user=app"), "remaining connection slots are reserved");
    std::vector<std::unique_ptr<SilentClient>> silent(300);
    for (auto& client : silent) client = std::make_unique<SilentClient>(port);
    Client(conninfo).expect_rows("SELECT current_user", "postgres");
}

/// Lets every role in through the Unix socket, and asks for passwords over TCP.
void write_access_rules(Client& admin, const std::string& conninfo) {
    std::ofstream(admin.ask("SHOW hba_file"))
        << "local all all trust\nhost all by_md5 all md5\nhost all in_clear all password\n"
           "host all postgres,app,other,member all trust\nhost all all all scram-sha-256\n";
    admin.ask("SELECT pg_reload_conf()");
    wait_until([&] { return login_problem(conninfo + " user=app").empty(); },
               "pg_hba.conf is not read");
}

void on_one_node(const std::string& binary) {
    const auto server = start_server({.binary = binary, .options = {"--max-connections=8"}});
    const std::string conninfo = server->conninfo();
    Client admin(conninfo);
    admin.ask("CREATE ROLE app LOGIN");
    write_access_rules(admin, conninfo);
    const int port = std::stoi(admin.ask("SHOW port"));
    superusers_get_in(admin, conninfo, port);
    passwords_are_checked(admin, conninfo + " host=127.0.0.1");
    admin.await_rows("SELECT count(*) FROM pg_stat_activity", "1");
    role_is_set_at_login(admin, conninfo);
    databases_keep_their_rules(admin, conninfo);
}

void snapshots_end_with_their_transaction(Client& one, Client& other) {
    one.ask("CREATE TABLE counted (a int)");
    one.ask("BEGIN ISOLATION LEVEL REPEATABLE READ");
    const std::string name = one.ask("SELECT pg_export_snapshot()");
    const auto import = [](const std::string& snapshot) {
        return fmt::format(
            "ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '{}'",
            snapshot);
    };
    other.ask("INSERT INTO counted VALUES (1)");
    other.expect_rows(import(name) + "; SELECT count(*) FROM counted", "0");
    const std::string serializable = fmt::format(
        "ROLLBACK; BEGIN ISOLATION LEVEL SERIALIZABLE; SET TRANSACTION SNAPSHOT '{}'; ", name);
    other.ask(serializable + "TABLE counted; COMMIT");
    other.expect_error(serializable + "INSERT INTO counted VALUES (2); COMMIT", "0A000");
    other.expect_error(import(name.substr(0, name.rfind('-')) + "-1"), "22023");
    one.ask("COMMIT");
    other.expect_error(import(name), "22023");
    other.ask("ROLLBACK");
}

/// Each statement follows the change at once, at another node, and uses no table.
void changes_apply_at_every_node(Client& admin, Client& app) {
    admin.ask("CREATE SCHEMA s; CREATE FUNCTION s.f() RETURNS int RETURN 1");
    for (int round = 0; round < 10; ++round) {
        admin.ask("GRANT USAGE ON SCHEMA s TO app; GRANT EXECUTE ON FUNCTION s.f TO PUBLIC");
        app.expect_rows("SELECT s.f()", "1");
        admin.ask(round % 2 ? "REVOKE USAGE ON SCHEMA s FROM app"
                            : "REVOKE EXECUTE ON FUNCTION s.f FROM PUBLIC");
        app.expect_error("SELECT s.f()", "42501");
        admin.ask("ALTER ROLE app SUPERUSER");
        app.ask("SET log_statement = none");
        admin.ask("ALTER ROLE app NOSUPERUSER");
        app.expect_error("SET log_statement = none", "42501");
    }
}

void receipts_show_no_rows(Cluster& cluster, const std::string& binary, Client& admin,
                           Client& app) {
    admin.ask(
        "CREATE TABLE t (a text, v text); INSERT INTO t VALUES ('a', 'hidden'); GRANT UPDATE (a) "
        "ON t TO app");
    const std::string shows_value =
        "SELECT strpos(aerolith.receipt()::text, encode('hidden', 'hex')) > 0";
    admin.ask("UPDATE t SET a = 'b'");
    admin.expect_rows(shows_value, "t");
    app.ask("UPDATE t SET a = 'c'");
    app.expect_rows(shows_value, "f");
    app.expect_error("SELECT aerolith.receipt(1)", "42501");
    const TemporaryDirectory directory;
    std::ofstream(directory.path() + "/receipt") << app.ask("SELECT aerolith.receipt()");
    expect_part(output_of(fmt::format("{} verify {}/receipt --ca {}/ca.crt", binary,
                                      directory.path(), cluster.authority())),
                "The receipt is valid.");
}

void views_show_no_keys(Client& admin, Client& app) {
    admin.ask(
        "CREATE TABLE people (email text PRIMARY KEY); INSERT INTO people VALUES "
        "('hidden@example.org')");
    admin.ask("ALTER TABLE people SPLIT AT VALUES ('hidden@example.org')");
    admin.ask("SELECT aerolith.take_digests()");
    const std::string shows_keys = R"(
        SELECT EXISTS (SELECT FROM aerolith.shards WHERE position('hidden' IN start_key) > 0),
               EXISTS (SELECT FROM aerolith.shards WHERE position('hidden' IN end_key) > 0),
               EXISTS (SELECT FROM aerolith.digest_buckets WHERE position('hidden' IN start_key) > 0))";
    admin.ask("GRANT SELECT ON people TO app");
    app.await_rows(shows_keys, "t|t|t");
    app.expect_rows("SELECT count(digest) FROM aerolith.digest_buckets", "0");
    admin.ask("ALTER TABLE people ENABLE ROW LEVEL SECURITY");
    app.expect_rows(shows_keys, "f|f|f");
    admin.ask("ALTER TABLE people DISABLE ROW LEVEL SECURITY; REVOKE SELECT ON people FROM app");
    app.expect_rows(shows_keys, "f|f|f");
    app.ask(R"(DO $$ DECLARE name text; found bool; BEGIN
        FOR name IN SELECT r.name FROM aerolith.access_rules r WHERE kind = 'relation' AND r.name ^@ 'aerolith.' LOOP
            CONTINUE WHEN NOT has_table_privilege(name, 'SELECT');
            EXECUTE format('SELECT bool_or(v::text ~ $1) FROM %s v', name)
                INTO found USING 'hidden@|' || encode('hidden@', 'hex');
            ASSERT found IS NOT TRUE, name || ' shows a key';
        END LOOP; END $$)");

    const TemporaryDirectory backups;
    admin.ask(fmt::format("BACKUP CLUSTER TO 'file://{}'", backups.path()));
    const std::string shows_place = fmt::format(
        "SELECT bool_or(strpos(jobs::text, '{}') > 0) FROM aerolith.jobs", backups.path());
    admin.expect_rows(shows_place, "t");
    app.expect_rows(shows_place, "f");
}

/// Three tables, because only two of one owner are analyzed at a time.
void automatic_analyze_has_no_search_path(const std::string& binary) {
    const auto server = start_server(
        {.binary = binary, .options = {"-c", "autovacuum=on", "-c", "autovacuum_naptime=1"}});
    Client admin(server->conninfo());
    admin.ask(R"(
        CREATE SEQUENCE calls;
        CREATE FUNCTION lower(varchar) RETURNS text RETURN nextval('calls')::text;
        CREATE FUNCTION folded(int) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN lower($1::varchar); END';
        CREATE TABLE a (n int); CREATE STATISTICS ON (folded(n)) FROM a;
        CREATE TABLE b (LIKE a INCLUDING ALL); CREATE TABLE c (LIKE a INCLUDING ALL);
        INSERT INTO a SELECT generate_series(1, 60); INSERT INTO b TABLE a; INSERT INTO c TABLE a)");
    admin.await_rows("SELECT count(last_autoanalyze) FROM pg_stat_user_tables", "3");
    admin.expect_rows("SELECT is_called FROM calls", "f");
}

void on_three_nodes(const std::string& binary) {
    Cluster cluster(binary, 3, {kStableLeader});
    const int leader = cluster.await_leader(1);
    Client admin(cluster.conninfo(leader)), app(cluster.conninfo(leader % 3 + 1));
    snapshots_end_with_their_transaction(admin, app);
    admin.ask("CREATE ROLE app");
    app.ask("SET ROLE app");
    changes_apply_at_every_node(admin, app);
    receipts_show_no_rows(cluster, binary, admin, app);
    views_show_no_keys(admin, app);
}

}  // namespace

void access_control(const std::string& binary, const std::string&) {
    on_one_node(binary);
    automatic_analyze_has_no_search_path(binary);
    on_three_nodes(binary);
}

}  // namespace aerolith::testing
