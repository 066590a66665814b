#include "statement.h"

#include <fmt/format.h>

#include <algorithm>

namespace aerolith::testing {
namespace {

/// Returns whether `sql`, after any number of SET LOCAL commands, starts with one of `commands`.
bool has_command(std::string_view sql, std::initializer_list<std::string_view> commands) {
    while (sql.starts_with("SET LOCAL") && sql.find("; ") != std::string_view::npos)
        sql.remove_prefix(sql.find("; ") + 2);
    return std::ranges::any_of(commands, [&](auto command) { return sql.starts_with(command); });
}

std::string_view trim_spaces(std::string_view text) {
    while (text.starts_with(' ')) text.remove_prefix(1);
    while (text.ends_with(' ')) text.remove_suffix(1);
    return text;
}

}  // namespace

bool ScenarioStatement::is_read_only() const {
    return has_command(sql, {"SELECT", "COPY", "EXPLAIN"});
}

bool ScenarioStatement::may_change_catalog() const {
    return !is_read_only() &&
           !has_command(sql, {"INSERT", "UPDATE", "DELETE", "MERGE", "WITH", "VALUES"});
}

bool ScenarioStatement::has_comparable_rows() const {
    return !has_command(sql, {"EXPLAIN", "SELECT /* any rows */"});
}

Script parse_script(std::string_view text) {
    Script script;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(";;"), text.size());
        std::string_view sql = trim_spaces(text.substr(0, end)), role = "postgres";
        text.remove_prefix(std::min(end + 2, text.size()));
        if (sql.starts_with('@')) {
            role = sql.substr(1, sql.find(' ') - 1);
            sql = trim_spaces(sql.substr(role.size() + 1));
        }
        if (!sql.empty()) script.push_back({std::string(role), std::string(sql)});
    }
    return script;
}

std::string format_script(const Script& script) {
    std::string text, role = "postgres";
    int restores = 0;
    for (const ScenarioStatement& statement : script) {
        if (statement.role != role)
            text += fmt::format("SET SESSION AUTHORIZATION {};\n", statement.role);
        role = statement.role;
        if (statement.is_restore()) {
            text += fmt::format(
                "CREATE DATABASE restored{0};\n\\setenv PGDATABASE :DBNAME\n"
                "\\! PGOPTIONS=-caerolith.announced_version=15 pg_dump | psql -q -v "
                "ON_ERROR_STOP=1 restored{0}\n\\connect restored{0}\n",
                ++restores);
        } else if (statement.sql.starts_with("SET LOCAL")) {
            text += fmt::format("BEGIN; {}; COMMIT;\n", statement.sql);
        } else {
            text += statement.sql + ";\n";
        }
    }
    return text;
}

}  // namespace aerolith::testing
