// What statements leave in the log, by the settings that PostgreSQL has for it.
#include <filesystem>
#include <fstream>
#include <regex>

#include "operations.h"

namespace aerolith::testing {
namespace {

/// Gives what has come since it was asked last, with the digits of durations left out.
class LogReader {
  public:
    explicit LogReader(std::string path) : path_(std::move(path)) {}

    std::string news() {
        std::ifstream file(path_);
        const std::string text{std::istreambuf_iterator<char>(file.seekg(read_)), {}};
        read_ += std::ssize(text);
        return std::regex_replace(text, std::regex("duration: [0-9.]+ ms"), "duration: N ms");
    }
    void expect_news(const std::string& wanted) {
        const std::string seen = news();
        expect(seen == wanted, fmt::format("the log has\n{}and not\n{}", seen, wanted));
    }

  private:
    std::string path_;
    std::streamoff read_ = 0;
};

void execute_with(const std::string& conninfo, const char* sql, const char* parameter) {
    PGconn* connection =
        PQconnectdb((conninfo + " options=-clog_min_duration_statement=0").c_str());
    PQclear(PQexecParams(connection, sql, 1, nullptr, &parameter, nullptr, nullptr, 0));
    PQfinish(connection);
}

void errors(Client& client, LogReader& log) {
    client.ask("CREATE TABLE t (a int PRIMARY KEY); INSERT INTO t VALUES (1)");
    log.expect_news("");
    client.expect_error("INSERT INTO t\nVALUES (1)", "23505");
    log.expect_news(
        "postgres ERROR:  duplicate key value violates unique constraint \"t_pkey\"\n"
        "postgres DETAIL:  Key (a)=(1) already exists.\n"
        "postgres STATEMENT:  INSERT INTO t\n\tVALUES (1)\n");
    client.ask("SET log_min_error_statement = fatal");
    client.expect_error("SELECT 1 / 0", "22012");
    log.expect_news("postgres ERROR:  division by zero\n");
    client.ask("SET log_min_messages = log");
    client.expect_error("SELECT 1 / 0", "22012");
    client.ask("RESET ALL");
    client.ask("COMMIT");
    log.expect_news("postgres WARNING:  there is no transaction in progress\n");
}

void statements(Client& client, LogReader& log) {
    client.ask("SET log_statement = mod");
    for (const char* sql :
         {"SELECT 1", "EXPLAIN DELETE FROM t", "EXPLAIN ANALYZE DELETE FROM t", "RESET ALL"})
        client.ask(sql);
    log.expect_news("postgres LOG:  statement: EXPLAIN ANALYZE DELETE FROM t\n");
    client.ask("SET log_min_duration_statement = '1h'");
    client.ask("SELECT pg_sleep(0.01); SET log_min_duration_statement = 10");
    client.ask("RESET ALL");
    log.expect_news(
        "postgres LOG:  duration: N ms  statement: SELECT pg_sleep(0.01); SET "
        "log_min_duration_statement = 10\n");
    client.ask("SET log_statement_sample_rate = 0; SET log_min_duration_sample = 0");
    client.ask("SET log_error_verbosity = verbose");
    client.ask("RESET log_statement_sample_rate");
    client.ask("RESET ALL");
    log.expect_news(
        "postgres LOG:  00000: duration: N ms  statement: RESET log_statement_sample_rate\n");
    for (const char* sql : {"SET log_transaction_sample_rate = 1", "SELECT 2", "RESET ALL"})
        client.ask(sql);
    expect_part(log.news(), "postgres LOG:  duration: N ms  statement: SELECT 2\n");
    client.ask("SET auto_explain.log_min_duration = 0; SET auto_explain.log_analyze = on");
    client.ask("TABLE t");
    const std::string plan = log.news();
    expect_part(
        plan,
        "postgres LOG:  duration: N ms  plan:\n\tQuery Text: TABLE t\n\tSeq Scan on t  (cost=");
    expect_part(plan, " rows=0.00 loops=1)\n");
    client.ask("RESET ALL");
}

void parameters(const Server& server, LogReader& log) {
    execute_with(server.conninfo(), "SELECT $1::text", "it's");
    log.expect_news(
        "postgres LOG:  duration: N ms  execute <unnamed>: SELECT $1::text\n"
        "postgres DETAIL:  parameters: $1 = 'it''s'\n");
    execute_with(server.conninfo(), "SELECT $1::timestamptz", "2020-01-01 01:00+01");
    expect_part(log.news(), "$1 = '2020-01-01 00:00:00+00'\n");
    execute_with(server.conninfo(), "SELECT $1::regclass", "pg_class");
    expect_part(log.news(), "$1 = '1259'\n");
    execute_with(server.conninfo(), "SELECT $1::int", "x");
    expect_part(log.news(), "postgres STATEMENT:  SELECT $1::int\n");
}

void exit_on_error(const Server& server, LogReader& log) {
    PGconn* connection = PQconnectdb((server.conninfo() + " options=-cexit_on_error=on").c_str());
    PQclear(PQexec(connection, "SELECT 1 / 0"));
    const bool is_closed = PQstatus(connection) == CONNECTION_BAD;
    PQfinish(connection);
    expect(is_closed, "the session survived an error with exit_on_error");
    expect_part(log.news(), "postgres FATAL:  division by zero\n");
}

void lock_waits(const Server& server, Client& holder, LogReader& log) {
    holder.ask("BEGIN; LOCK t");
    Client waiter(server.conninfo());
    waiter.ask("SET deadlock_timeout = 1; SET lock_timeout = 50; SET log_lock_waits = on");
    waiter.expect_error("TABLE t", "55P03");
    holder.ask("COMMIT");
    expect_part(log.news(), " still waiting for AccessShareLock on relation ");
}

void json_and_rotation(Client& client, const std::string& folder) {
    client.expect_error("ALTER SYSTEM SET log_destination = syslog", "0A000");
    client.ask("ALTER SYSTEM SET log_destination = jsonlog");
    client.ask("SELECT pg_reload_conf()");
    client.expect_error("SELECT \"a\nb\"", "42703");
    client.expect_rows(
        fmt::format("SELECT j->>'state_code', j->>'statement', j->>'cursor_position' FROM "
                    "(SELECT line::jsonb FROM regexp_split_to_table(rtrim($log${}$log$, E'\\n'), "
                    "E'\\n') line) "
                    "AS l (j) WHERE j->>'user' = 'postgres'",
                    LogReader(folder + "/aerolith.json").news()),
        "42703|SELECT \"a\nb\"|8");
    client.ask("ALTER SYSTEM SET log_rotation_size = 1");
    client.ask("SELECT pg_reload_conf()");
    for (int i = 0; i < 100; ++i) client.expect_error("SELECT 1 / 0", "22012");
    const auto files = std::distance(std::filesystem::directory_iterator(folder), {});
    expect(files == 11, fmt::format("{} files, not ten and that of text", files));
}

}  // namespace

void server_log(const std::string& binary, const std::string&) {
    const TemporaryDirectory folder;
    const auto server = start_server(
        {.binary = binary,
         .options = {"-c", "logging_collector=on", "-c", "log_directory=" + folder.path(), "-c",
                     "log_line_prefix=%q%u ", "--log-level", "error"}});
    Client client(server->conninfo());
    LogReader log(folder.path() + "/aerolith.log");
    errors(client, log);
    statements(client, log);
    parameters(*server, log);
    exit_on_error(*server, log);
    lock_waits(*server, client, log);
    json_and_rotation(client, folder.path());
}

}  // namespace aerolith::testing
