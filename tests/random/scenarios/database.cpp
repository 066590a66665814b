#include "database.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <filesystem>

#include "harness/cluster_queries.h"
#include "harness/process.h"

namespace aerolith::testing {
namespace {

/// Runs a client program of PostgreSQL. Returns its output as an error if it fails.
Answer run_client(std::vector<std::string> command, const std::string& log) {
    command[0] = "/usr/lib/postgresql/15/bin/" + command[0];
    std::filesystem::remove(log);
    int status = -1;
    waitpid(spawn(command, log, false), &status, 0);
    Answer answer;
    if (status == 0) return answer;
    answer.sqlstate = "58000";
    answer.message = end_of_file(log);
    // The path of the dump precedes the error, and differs between runs.
    if (const std::size_t start = answer.message.find("ERROR:"); start != std::string::npos)
        answer.message.erase(0, start);
    return answer;
}

}  // namespace

ScenarioDatabase::ScenarioDatabase(ServerChoice choice)
    : choice_(std::move(choice)), server_(start_server(choice_)) {}

std::string ScenarioDatabase::conninfo(const std::string& database) const {
    return server_->conninfo() + " dbname=" + database;
}

std::unique_ptr<Connection> ScenarioDatabase::connect(const std::string& database) const {
    std::string problem;
    auto connection = Connection::open(conninfo(database), &problem);
    expect(connection != nullptr, problem);
    return connection;
}

void ScenarioDatabase::administer(const std::string& sql) {
    // A database is in use until the server has noticed that its last client disconnected.
    Answer answer;
    wait_until([&] { return (answer = admin_->execute(sql)).sqlstate != "55006"; },
               [&] { return sql + ": " + answer.summary(); });
    expect(answer.ok(), sql + ": " + answer.summary());
}

void ScenarioDatabase::close_sessions() {
    session_.reset();
    inspector_.reset();
}

void ScenarioDatabase::open_session() {
    session_ = connect(name_);
    role_ = "postgres";
}

void ScenarioDatabase::reset() {
    if (session_ && (!session_->alive() || !server_->running())) {
        admin_.reset();
        server_ = start_server(choice_);
    }
    if (!admin_) admin_ = connect("postgres");
    close_sessions();
    name_ = "scenario";
    spare_name_ = "restored";
    administer("DROP DATABASE IF EXISTS " + spare_name_ + " WITH (FORCE)");
    administer("DROP DATABASE IF EXISTS " + name_ + " WITH (FORCE)");
    // One statement drops them all, because one role can be the grantor of another's membership.
    const Answer roles = admin_->execute(
        "SELECT string_agg(rolname, ', ') FROM pg_roles WHERE rolname !~ "
        "'^(pg_|postgres$|aerolith)'");
    expect(roles.ok(), roles.summary());
    if (roles.rows[0][0]) administer("DROP ROLE " + *roles.rows[0][0]);
    administer("CREATE DATABASE " + name_);
    open_session();
}

Answer ScenarioDatabase::become(const std::string& role) {
    if (role == role_) return {};
    Answer answer = session_->execute("SET SESSION AUTHORIZATION " + role);
    if (answer.ok()) role_ = role;
    return answer;
}

Answer ScenarioDatabase::execute(const std::string& role, const std::string& sql) {
    if (Answer answer = become(role); !answer.ok()) return answer;
    return session_->execute(sql);
}

Answer ScenarioDatabase::try_out(const std::string& role, const std::string& sql) {
    if (Answer answer = execute(role, "BEGIN"); !answer.ok()) return answer;
    Answer answer = session_->execute(sql);
    (void)session_->execute("ROLLBACK");
    return answer;
}

Answer ScenarioDatabase::inspect(const std::string& sql) {
    if (!inspector_) inspector_ = connect(name_ + " options=-csearch_path=pg_catalog");
    return inspector_->execute(sql);
}

Answer ScenarioDatabase::dump_and_restore() {
    const std::string dump = files_.path() + "/dump.sql", log = files_.path() + "/log";
    Answer answer = run_client({"pg_dump", "--no-sync", "-f", dump,
                                conninfo(name_) + " options=-caerolith.announced_version=15"},
                               log);
    if (!answer.ok()) return answer;
    administer("DROP DATABASE IF EXISTS " + spare_name_ + " WITH (FORCE)");
    administer("CREATE DATABASE " + spare_name_);
    return run_client({"psql", "-Xq", "-o", "/dev/null", "-v", "ON_ERROR_STOP=1", "--echo-errors",
                       "-f", dump, conninfo(spare_name_)},
                      log);
}

void ScenarioDatabase::switch_to_restored() {
    close_sessions();
    std::swap(name_, spare_name_);
    open_session();
}

}  // namespace aerolith::testing
