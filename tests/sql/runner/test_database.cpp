#include "sql/runner/test_database.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

namespace aerolith::testing {
namespace {

/// One row per cluster-wide object: the SQL that removes it, in execution order. Rows that are only a
/// comment cannot be undone, but a change to them is detected.
constexpr const char* kClusterState = R"(
SELECT 1, format('DROP DATABASE %I WITH (FORCE)', datname) FROM pg_database
UNION ALL SELECT 2, format('DROP TABLESPACE %I', spcname) FROM pg_tablespace
UNION ALL SELECT 2, format('ALTER ROLE %s%s RESET %I', coalesce(quote_ident(rolname), 'ALL'),
                           ' IN DATABASE ' || quote_ident(datname), split_part(setting, '=', 1))
  FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole
  LEFT JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
UNION ALL SELECT 3, format('DROP OWNED BY %1$I; DROP ROLE %1$I', rolname) FROM pg_roles
UNION ALL SELECT 4, format('ALTER SYSTEM RESET %I', name) FROM pg_file_settings
  WHERE sourcefile LIKE '%.auto.conf'
UNION ALL SELECT 5, format('-- role %s', r) FROM pg_authid r
UNION ALL SELECT 5, format('-- %s is a member of %s', member::regrole, roleid::regrole) FROM pg_auth_members
UNION ALL SELECT 5, format('-- database %s', (datname, datdba, datistemplate, datallowconn, datconnlimit,
                           coalesce(datacl, acldefault('d', datdba)))) FROM pg_database
ORDER BY 1, 2)";

std::unique_ptr<Connection> connect_to(const std::string& conninfo) {
    std::string problem;
    auto connection = Connection::open(conninfo, &problem);
    if (!connection) throw std::runtime_error("cannot connect: " + problem);
    return connection;
}

/// Returns the last column. Retries while exiting sessions still use the object (55006).
std::vector<std::string> execute_checked(Connection& connection, const std::string& sql) {
    constexpr int kMaxAttempts = 20;  // the server waits five seconds in each
    Answer answer = connection.execute(sql);
    for (int attempt = 1; answer.sqlstate == "55006" && attempt < kMaxAttempts; ++attempt)
        answer = connection.execute(sql);
    if (!answer.ok()) throw std::runtime_error(sql + ": " + answer.summary() + " " + answer.detail);
    std::vector<std::string> values;
    for (const Answer::Row& row : answer.rows) values.push_back(row.back().value_or(""));
    return values;
}

std::vector<std::string> without(std::vector<std::string> lines,
                                 const std::vector<std::string>& removed) {
    std::erase_if(lines,
                  [&](const std::string& line) { return std::ranges::count(removed, line) > 0; });
    return lines;
}

void drop_database(Connection& admin, Server& server) {
    for (const std::string& rollback :
         execute_checked(admin,
                         "SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE "
                         "database = 'sql_test'"))
        execute_checked(*connect_to(server.conninfo() + " dbname=sql_test"), rollback);
    execute_checked(admin, "DROP DATABASE IF EXISTS sql_test WITH (FORCE)");
}

}  // namespace

TestDatabase::TestDatabase(Server& server, std::string schema)
    : server_(server), schema_(std::move(schema)) {
    const auto admin = connect_to(server_.conninfo());
    drop_database(*admin, server_);  // left behind by a crash or an interrupted run
    state_before_ = execute_checked(*admin, kClusterState);
    execute_checked(*admin, server_.kind() == "postgresql"
                                ? "CREATE DATABASE sql_test STRATEGY file_copy"
                                : "CREATE DATABASE sql_test");
    execute_checked(*connect(), "CREATE SCHEMA " + schema_);
}

std::unique_ptr<Connection> TestDatabase::connect() const {
    auto connection = connect_to(server_.conninfo() + " dbname=sql_test");
    execute_checked(*connection,
                    fmt::format("SET search_path = {}; SET TimeZone = 'UTC'", schema_));
    return connection;
}

void TestDatabase::drop() {
    const auto admin = connect_to(server_.conninfo());
    drop_database(*admin, server_);
    std::vector<std::string> state = execute_checked(*admin, kClusterState);
    // One removal can imply others, so the state is read again after each.
    for (std::string previous; state != state_before_;
         state = execute_checked(*admin, kClusterState)) {
        const std::vector<std::string> added = without(state, state_before_);
        if (added.empty() || added.front() == previous)
            throw std::runtime_error(fmt::format(
                "the file did not restore cluster-wide state\nbefore: {}\nafter: {}",
                fmt::join(without(state_before_, state), "\n"), fmt::join(added, "\n")));
        previous = added.front();
        execute_checked(*admin, previous);
        if (previous.starts_with("ALTER SYSTEM"))
            execute_checked(*admin, "SELECT pg_reload_conf()");
    }
}

}  // namespace aerolith::testing
