#include "audit_check.h"

#include <fmt/format.h>

#include "random/printed_rows.h"

namespace aerolith::testing {
namespace {

/// Returns the condition that some record of the statement must meet, or an empty string.
std::string_view required_audit_record(const ScenarioStatement& statement, const Answer& answer) {
    if (answer.sqlstate == "42501") return "class = 'DENIAL'";
    if (!answer.ok()) return {};
    const std::string verb = answer.tag.substr(0, answer.tag.find(' '));
    if (verb == "INSERT" || verb == "UPDATE" || verb == "DELETE" || verb == "MERGE")
        return answer.tag.ends_with(" 0") ? "" : "class = 'WRITE' AND committed";
    if (verb == "GRANT" || verb == "REVOKE") return "class = 'ROLE' AND committed";
    // A planted value can only come from stored rows or their statistics, whichever view or function returned it.
    const std::string rows =
        printed_rows(answer) + fmt::format("{}", fmt::join(answer.copied_out, ""));
    if (rows.find("secret_") == rows.npos || statement.sql.find("secret_") != rows.npos ||
        verb == "EXPLAIN")
        return {};
    return "class = 'READ' AND object_type IN ('table', 'materialized view', 'catalog')";
}

}  // namespace

Answer AuditCheck::execute(const ScenarioStatement& statement, ScenarioDatabase& database) {
    const Answer start = is_on_ ? database.inspect("SELECT clock_timestamp()") : Answer();
    Answer answer = database.execute(statement.role, statement.sql);
    is_on_ |= statement.sql.starts_with("SET pgaudit.log");
    const std::string_view required = required_audit_record(statement, answer);
    if (start.rows.empty() || required.empty()) return answer;
    const Answer faults =
        database.inspect(fmt::format("SELECT count(*) FILTER (WHERE time >= '{}' AND {}) = 0, "
                                     "bool_or(concat(statement, nested_statement, detail) ~ "
                                     "'secret_[0-9]+_') FROM aerolith.audit_log",
                                     *start.rows[0][0], required));
    if (faults.ok() && faults.rows[0][0] != "t" && faults.rows[0][1] != "t") return answer;
    answer.sqlstate = "XX000";
    answer.message = !faults.ok()               ? faults.summary()
                     : faults.rows[0][0] == "t" ? fmt::format("no audit record has {}", required)
                                                : "the audit log contains a planted value";
    return answer;
}

}  // namespace aerolith::testing
