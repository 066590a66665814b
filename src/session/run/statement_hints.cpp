#include "session/run/statement_hints.h"

#include <boost/container_hash/hash.hpp>

#include "catalog/value_bytes.h"
#include "session/settings/setting_values.h"
#include "session/state/session_context.h"

namespace aerolith {
namespace {

Status check_set_hint(std::string& name, std::string& value) {
    const SettingSpec* spec = find_setting(name);
    if (!spec || !is_planner_setting(*spec) || spec->context != SettingContext::kUser)
        return error(SqlState::kInvalidParameterValue, "\"{}\" is not a setting of the planner",
                     name);
    value = TRY(canonical_setting(*spec, value));
    TRY(check_setting(*spec, value));
    name = spec->name;
    value = shown_setting_value(*spec, value);
    return {};
}

const PinnedPlan* find_pinned_plan(std::uint64_t fingerprint, SessionContext& session) {
    const auto database = session.catalog().databases().find(session.database());
    if (database == session.catalog().databases().end()) return nullptr;
    const std::vector<PinnedPlan>& pins = database->second->pinned_plans;
    const auto found = std::ranges::lower_bound(pins, fingerprint, {}, &PinnedPlan::fingerprint);
    return found != pins.end() && found->fingerprint == fingerprint ? &*found : nullptr;
}

RowFeedback::Statement feedback_key(const Prepared& prepared, SessionContext& session) {
    return {session.database(), session.current_role(), prepared.raw->shape.fingerprint};
}

RowFeedback::Tables feedback_tables(const Prepared& prepared, SessionContext& session) {
    RowFeedback::Tables tables;
    for (const TableUse& use : prepared.tables) {
        if (!use.table->has_rows()) continue;
        const auto totals = session.catalog().statistics_totals(use.table->oid);
        tables.are_analyzed &= static_cast<bool>(totals);
        boost::hash_combine(tables.hash, use.table->storage);
        boost::hash_combine(
            tables.hash, totals ? totals->rows
                                : std::floor(std::log2(1 + session.planned_bytes(*use.table)) / 2));
    }
    return tables;
}

bool uses_feedback(const Prepared& prepared, SessionContext& session) {
    return prepared.raw && prepared.raw->shape.fingerprint != 0 &&
           session.settings().hot().uses_row_feedback;
}

}  // namespace

PlanHints parse_checked_hints(std::string_view text, std::vector<std::string>& problems) {
    PlanHints hints = parse_hints(text, problems);
    std::vector<Hint> valid;
    for (Hint& hint : hints.all) {
        if (const Status checked = hint.kind == Hint::Kind::kSet
                                       ? check_set_hint(hint.names[0], hint.names[1])
                                       : Status();
            checked.ok())
            valid.push_back(std::move(hint));
        else
            problems.push_back(
                fmt::format("hint {} cannot be used: {}", hint.text, checked.error().message()));
    }
    hints.all = std::move(valid);
    return hints;
}

std::shared_ptr<PlanHints> find_hints(const Prepared& prepared, SessionContext& session) {
    if (!prepared.raw) return nullptr;
    const StatementShape& shape = prepared.raw->shape;
    const PinnedPlan* pinned = find_pinned_plan(shape.fingerprint, session);
    PlanHints hints;
    if ((pinned || !shape.hints.empty()) &&
        session.settings().boolean("pg_hint_plan.enable_hint")) {
        std::vector<std::string> problems;
        hints = parse_checked_hints(pinned ? pinned->hints : shape.hints, problems);
        hints.is_pinned = pinned != nullptr;
        // The application does not know of a pinned plan. The query of EXPLAIN has no text of its own.
        hints.reports_unusable = !pinned || prepared.text.empty();
        for (std::string& problem : problems)
            if (hints.reports_unusable) session.notice(Severity::kWarning, std::move(problem));
    }
    if (uses_feedback(prepared, session)) {
        const std::vector<Hint> observed = session.parts().row_feedback.hints(
            feedback_key(prepared, session), [&] { return feedback_tables(prepared, session); });
        hints.all.insert(hints.all.begin(), observed.begin(), observed.end());
    }
    return hints.all.empty() ? nullptr : std::make_shared<PlanHints>(std::move(hints));
}

bool wants_row_counts(const Prepared& prepared, const PhysicalPlan& plan, SessionContext& session) {
    constexpr std::uint64_t kPeriod = 64;
    const std::uint64_t runs = prepared.runs_since_planning;
    // The estimates of a user's Rows hint are wrong on purpose.
    return (std::has_single_bit(runs) || runs % kPeriod == 0) && uses_feedback(prepared, session) &&
           prepared.raw->shape.hints.empty() && RowFeedback::is_worth_counting(plan);
}

void report_row_counts(Prepared& prepared, const PhysicalPlan& plan, const ExecContext& context,
                       bool has_read_all, SessionContext& session) {
    const PlanStatistics& statistics = *context.worker.statistics;
    const auto rows_of = [&](const PhysicalNode& node) -> std::optional<double> {
        const auto found = statistics.find(&node);
        if (found == statistics.end() || found->second.loops == 0) return std::nullopt;
        return static_cast<double>(found->second.rows + found->second.filtered);
    };
    std::size_t inputs = std::hash<std::string>()(prepared.text);
    for (const Value& value :
         context.statement.variables ? *context.statement.variables : context.statement.parameters)
        if (!value.is_null()) boost::hash_combine(inputs, value_bytes(value));
    if (session.parts().row_feedback.observe(feedback_key(prepared, session),
                                             {plan, rows_of, has_read_all, inputs},
                                             [&] { return feedback_tables(prepared, session); }))
        prepared.catalog_number = prepared.catalog_version = 0;
}

}  // namespace aerolith
