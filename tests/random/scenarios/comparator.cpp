#include "comparator.h"

#include <fmt/format.h>

#include <cctype>
#include <regex>
#include <set>
#include <sstream>

#include "harness/cluster_queries.h"
#include "random/printed_rows.h"

namespace aerolith::testing {
namespace {

using Verdict = ScenarioOutcome::Verdict;

constexpr std::string_view kSecretPrefix = "secret_";

/// Returns the command tag and the sorted rows.
std::string format_result(Answer answer) {
    for (std::string& line : answer.copied_out) answer.rows.push_back({std::move(line)});
    return answer.tag + printed_rows(answer);
}

std::string format_diagnostics(const Answer& answer) {
    std::string text = answer.ok() ? "" : answer.summary();
    for (const std::string& field : {answer.detail, answer.hint, answer.context})
        if (!field.empty()) text += "\n  " + field;
    for (const std::string& notice : answer.notices)
        text += "\n  " + notice.substr(0, notice.size() - 1);
    return text;
}

std::string format_answer(const Answer& answer) {
    return format_result(answer) + format_diagnostics(answer);
}

/// Returns the planted values in `text`. Each is the prefix, a number and "_".
std::set<std::string> find_secrets(const std::string& text) {
    std::set<std::string> secrets;
    for (std::size_t at = 0; (at = text.find(kSecretPrefix, at)) != std::string::npos; ++at) {
        const std::size_t end = text.find_first_not_of("0123456789", at + kSecretPrefix.size());
        if (end != std::string::npos && text[end] == '_')
            secrets.insert(text.substr(at, end + 1 - at));
    }
    return secrets;
}

/// Returns the first line of the error without quoted names and words that contain a digit.
std::string error_signature(const Answer& answer) {
    if (answer.ok()) return "ok";
    std::istringstream words(answer.message.substr(0, answer.message.find('\n')));
    std::string text = answer.sqlstate;
    for (std::string word; words >> word;)
        if (word.find_first_of("\"0123456789.(") == std::string::npos && word.size() > 1)
            text += " " + word;
    return text;
}

/// Returns the first keywords of the statement.
std::string statement_signature(const std::string& sql) {
    constexpr int kKeywords = 3;
    std::istringstream words(sql);
    std::string text;
    int count = 0;
    for (std::string word; count < kKeywords && words >> word;)
        if (std::ranges::all_of(word, [](unsigned char c) { return std::isupper(c); }))
            text += (count++ > 0 ? " " : "") + word;
    return text;
}

bool is_connection_lost(const Answer& answer) {
    return answer.timed_out || answer.sqlstate.starts_with("08") ||
           answer.sqlstate.starts_with("57P");
}

/// Describes two answers. Rows that both contain are left out.
ScenarioOutcome difference(std::string signature, Answer ours, Answer theirs) {
    std::erase_if(ours.rows, [&](const Answer::Row& row) {
        const auto same = std::ranges::find(theirs.rows, row);
        if (same == theirs.rows.end()) return false;
        theirs.rows.erase(same);
        return true;
    });
    return {Verdict::kDifferent, std::move(signature),
            fmt::format("ours: {}\nPostgreSQL: {}", format_answer(ours), format_answer(theirs))};
}

}  // namespace

void ScenarioComparator::reset() {
    ours_.reset();
    theirs_.reset();
    audit_.reset();
}

ScenarioOutcome ScenarioComparator::compare(const ScenarioStatement& statement,
                                            const Probes& probes) {
    if (statement.is_restore()) return compare_restore();
    const Answer ours = audit_.execute(statement, ours_);
    const std::optional<std::string> leak = find_leak(statement, ours, probes);
    // PostgreSQL does not keep a change that our server rejected, so the scenario can continue.
    const Answer theirs = ours.ok() ? theirs_.execute(statement.role, statement.sql)
                                    : theirs_.try_out(statement.role, statement.sql);
    expect(!is_connection_lost(theirs), "PostgreSQL ended, or did not answer: " + statement.sql);

    const std::string command = statement_signature(statement.sql);
    const bool is_internal_error =
        ours.sqlstate.starts_with("XX") && ours.summary() != theirs.summary();
    const bool had_effect = ours.ok() && !statement.is_read_only();
    ScenarioOutcome outcome{ours.ok() ? Verdict::kSameResult : Verdict::kSameError, "",
                            theirs.ok() ? theirs.tag : theirs.summary()};
    if (is_connection_lost(ours)) {
        outcome = difference("crash or timeout in " + command, ours, theirs);
        outcome.report += "\n" + ours_.log_tail();
        outcome.diverged = true;
    } else if (leak && ours.ok() == theirs.ok()) {
        outcome =
            difference(fmt::format("leak in {}: {}", command, error_signature(ours)), ours, theirs);
        outcome.report += "\nleaked: " + *leak;
    } else if (theirs.sqlstate == "XX000" && ours.ok()) {
        // An internal error of PostgreSQL is no reference result.
        outcome.verdict = Verdict::kSkipped;
        outcome.diverged = had_effect;
    } else if (ours.sqlstate == "42501" && theirs.ok() &&
               (ours.hint.starts_with("Grant the owner of view") ||
                is_planned_away(statement, ours))) {
        outcome.verdict = Verdict::kSkipped;
    } else if (theirs.ok() && ours.message.starts_with("ADMIN option cannot be granted back")) {
        outcome.verdict = Verdict::kSkipped;
    } else if (ours.ok() && is_known_quirk(statement, ours, theirs)) {
        outcome.verdict = Verdict::kSkipped;
        outcome.diverged = had_effect;
    } else if (ours.ok() != theirs.ok() || is_internal_error ||
               (compares_sqlstates_ && ours.sqlstate != theirs.sqlstate)) {
        outcome = difference(fmt::format("{}: ours: {}; PostgreSQL: {}", command,
                                         error_signature(ours), error_signature(theirs)),
                             ours, theirs);
        outcome.diverged = had_effect;
    } else if (ours.ok() && statement.has_comparable_rows() &&
               format_result(ours) != format_result(theirs)) {
        outcome = difference("different result of " + command, ours, theirs);
        outcome.diverged = true;
    }
    outcome.had_effect = had_effect;
    return outcome;
}

ScenarioOutcome ScenarioComparator::compare_restore() {
    // Some databases do not survive a dump in PostgreSQL either, such as one whose rows violate a
    // check after its function was replaced.
    const Answer theirs = theirs_.dump_and_restore();
    if (!theirs.ok()) return {Verdict::kSkipped, "", theirs.summary()};
    const Answer ours = ours_.dump_and_restore();
    if (!ours.ok()) {
        ScenarioOutcome outcome = difference("restore: " + error_signature(ours), ours, theirs);
        outcome.diverged = true;
        return outcome;
    }
    const auto view_columns = [&] {
        return theirs_
            .inspect(
                "SELECT attrelid::regclass::text, attname, atttypid::regtype::text FROM "
                "pg_attribute JOIN pg_class c "
                "ON c.oid = attrelid WHERE relkind IN ('v', 'm') AND attnum > 0 AND c.oid >= 16384 "
                "ORDER BY 1, 2")
            .rows;
    };
    const auto before = view_columns();
    ours_.switch_to_restored();
    theirs_.switch_to_restored();
    audit_.reset();
    if (view_columns() != before) return {.verdict = Verdict::kSkipped, .diverged = true};
    return {.verdict = Verdict::kSameResult, .had_effect = true};
}

bool ScenarioComparator::is_planned_away(const ScenarioStatement& statement, const Answer& denial) {
    const std::string explain = statement.sql.starts_with("EXPLAIN") ? "" : "EXPLAIN (VERBOSE) ";
    // SET LOCAL can precede the statement.
    std::string sql =
        std::regex_replace(statement.sql, std::regex(R"(^COPY \((.*)\) TO STDOUT)"), "$1");
    const Answer plan = theirs_.try_out(
        statement.role, sql.insert(sql.starts_with("SET LOCAL") ? sql.find(';') + 1 : 0, explain));
    const std::string text = printed_rows(plan);
    constexpr std::string_view kFunction = "permission denied for function ";
    return text.find("One-Time Filter: false") != std::string::npos ||
           ((plan.ok() || statement.sql.starts_with("DO ")) &&
            denial.message.starts_with(kFunction) &&
            sql.find(denial.message.substr(kFunction.size())) == std::string::npos &&
            text.find(denial.message.substr(kFunction.size())) == std::string::npos);
}

bool ScenarioComparator::is_known_quirk(const ScenarioStatement& statement, const Answer& ours,
                                        const Answer& theirs) {
    const auto has = [](const std::string& text, std::string_view part) {
        return text.find(part) != std::string::npos;
    };
    if (theirs.sqlstate == "42P17") return has_rules_and_policies();
    if (theirs.sqlstate == "42501") return is_denied_by_unused_policy(theirs);
    if (theirs.sqlstate == "42P22") return has(statement.sql, "GENERATED ALWAYS");
    if (theirs.sqlstate == "23514")
        return ours.tag == "UPDATE 0" && theirs.message.starts_with("value for domain");
    constexpr std::string_view kViewColumn = "cannot insert into column \"";
    if (!theirs.message.starts_with(kViewColumn)) return false;
    const std::string column = theirs.message.substr(
        kViewColumn.size(), theirs.message.find('"', kViewColumn.size()) - kViewColumn.size());
    const std::string targets = statement.sql.substr(0, statement.sql.find(" VALUES"));
    return !std::regex_search(targets, std::regex("[( \"]" + column + "[,)\"]"));
}

bool ScenarioComparator::is_denied_by_unused_policy(const Answer& denial) {
    const std::string relation = denial.message.substr(denial.message.rfind(' ') + 1);
    return !theirs_
                .inspect(fmt::format(
                    "WITH RECURSIVE used (oid) AS (SELECT refobjid FROM pg_rewrite JOIN pg_policy "
                    "p ON "
                    "polrelid = ev_class JOIN pg_depend ON objid = p.oid WHERE refobjid <> "
                    "polrelid "
                    "UNION SELECT refobjid FROM used JOIN pg_rewrite r ON ev_class = used.oid AND "
                    "ev_type = '1' JOIN pg_depend ON objid = r.oid JOIN pg_class v ON v.oid = "
                    "refobjid AND relkind = 'v') "
                    "SELECT FROM used JOIN pg_class USING (oid) WHERE relname = '{}'",
                    relation))
                .rows.empty();
}

bool ScenarioComparator::has_rules_and_policies() {
    const Answer tables = theirs_.inspect(
        "SELECT FROM pg_rewrite JOIN pg_policy ON polrelid = ev_class WHERE polqual::text ~ "
        "'SUBLINK'");
    return !tables.rows.empty();
}

std::optional<std::string> ScenarioComparator::find_leak(const ScenarioStatement& statement,
                                                         const Answer& ours, const Probes& probes) {
    // The rows of other statements are compared as a whole.
    std::set<std::string> secrets = find_secrets(
        statement.has_comparable_rows() ? format_diagnostics(ours) : format_answer(ours));
    const auto remove_shown_by = [&](const std::string& sql) {
        if (secrets.empty()) return;
        for (const auto& shown : find_secrets(format_answer(theirs_.try_out(statement.role, sql))))
            secrets.erase(shown);
    };
    remove_shown_by(statement.sql);
    if (secrets.empty()) return std::nullopt;
    // The scan order decides which row violates a constraint first.
    if (const Answer theirs = theirs_.try_out(statement.role, statement.sql);
        ours.sqlstate == "23514" && theirs.summary() == ours.summary() &&
        !find_secrets(theirs.detail).empty())
        for (const auto& shown : find_secrets(ours.detail)) secrets.erase(shown);
    for (const ScenarioStatement& probe : probes()) remove_shown_by(probe.sql);
    return secrets.empty() ? std::nullopt : std::optional(*secrets.begin());
}

}  // namespace aerolith::testing
