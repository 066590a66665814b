#include "session/feature.h"

#include "ddl/access/authorize.h"
#include "extensions/extensions.h"
#include "features/plan_tuning/tuner.h"
#include "functions/set/value_rows.h"
#include "session/run/statement_hints.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxPinnedPlans = 1000, kMaxIndexTrials = 200;

const DatabaseDescriptor& current_database(SessionContext& session) {
    return *session.catalog().databases().at(session.database());
}

/// Returns a copy of the session's database, which its caller may change.
Result<DatabaseDescriptor> database_to_tune(std::string_view function, SessionContext& session) {
    if (session.transaction().read_only())
        return error(SqlState::kReadOnlySqlTransaction,
                     "cannot execute {}() in a read-only transaction", function);
    TRY(require_owner(current_database(session), session));
    return current_database(session);
}

std::uint64_t fingerprint_at(const std::vector<Value>& arguments) {
    return static_cast<std::uint64_t>(arguments[0].as<std::int64_t>());
}

Status store_pin(DatabaseDescriptor database, PinnedPlan pinned, SessionContext& session) {
    std::vector<std::string> problems;
    if (parse_checked_hints(pinned.hints, problems).all.empty())
        problems.emplace_back("there are no hints");
    if (pinned.fingerprint == 0) problems.emplace_back("0 is not a query ID");
    if (!problems.empty())
        return error(SqlState::kInvalidParameterValue, "cannot pin the plan: {}", problems[0]);
    std::vector<PinnedPlan>& pins = database.pinned_plans;
    std::erase_if(pins,
                  [&](const PinnedPlan& each) { return each.fingerprint == pinned.fingerprint; });
    if (pins.size() >= kMaxPinnedPlans)
        return error(SqlState::kProgramLimitExceeded,
                     "a database cannot have more than {} pinned plans", kMaxPinnedPlans)
            .hint("Remove one with aerolith.unpin_plan().");
    pinned.pinned_at = system_clock().wall_micros();
    pins.insert(std::ranges::lower_bound(pins, pinned.fingerprint, {}, &PinnedPlan::fingerprint),
                pinned);
    return session.save(database);
}

template <bool is_automatic>
Result<Value> pin_recorded_plan(const std::vector<Value>& arguments, SessionContext& session) {
    DatabaseDescriptor database = TRY(database_to_tune("pin_plan", session));
    const auto statement = arguments[0].as<std::int64_t>(), plan = arguments[1].as<std::int64_t>();
    const PendingRows found = TRY(
        query_rows(session.eval(),
                   fmt::format("SELECT hints FROM aerolith.plan_history WHERE queryid "
                               "OPERATOR(pg_catalog.=) '{}' AND planid OPERATOR(pg_catalog.=) '{}' "
                               "AND database OPERATOR(pg_catalog.=) pg_catalog.current_database() "
                               "AND hints IS NOT NULL",
                               statement, plan)));
    if (found.empty())
        return error(SqlState::kUndefinedObject,
                     "the history of this database has no hints for plan {} of statement {}", plan,
                     statement)
            .hint("Take queryid and planid from a row of aerolith.plan_history that has hints.");
    TRY(store_pin(std::move(database),
                  {fingerprint_at(arguments), std::string(found[0][0].as<std::string_view>()), 0,
                   is_automatic},
                  session));
    return found[0][0];
}

Result<Value> pin_hints(const std::vector<Value>& arguments, SessionContext& session) {
    TRY(store_pin(TRY(database_to_tune("pin_hints", session)),
                  {fingerprint_at(arguments), std::string(arguments[1].as<std::string_view>())},
                  session));
    return arguments[1];
}

Result<Value> unpin_plan(const std::vector<Value>& arguments, SessionContext& session) {
    DatabaseDescriptor database = TRY(database_to_tune("unpin_plan", session));
    const bool was_pinned = std::erase_if(database.pinned_plans, [&](const PinnedPlan& each) {
                                return each.fingerprint == fingerprint_at(arguments);
                            }) > 0;
    if (was_pinned) TRY(session.save(database));
    return Value::boolean(was_pinned);
}

Result<Value> set_index_trial(const std::vector<Value>& arguments, SessionContext& session) {
    DatabaseDescriptor database = TRY(database_to_tune("set_index_trial", session));
    const auto text = [&](std::size_t at) {
        return std::string(arguments[at].as<std::string_view>());
    };
    std::vector<IndexTrial>& trials = database.index_trials;
    std::erase_if(trials, [&](const IndexTrial& each) { return each.name == text(1); });
    if (trials.size() >= kMaxIndexTrials) trials.erase(trials.begin());
    trials.push_back(
        {oid_at(arguments, 0), text(1), text(2), text(3), system_clock().wall_micros()});
    TRY(session.save(database));
    return void_value();
}

SetRows read_pinned_plans(std::span<const Value>, SessionContext& session) {
    PendingRows rows;
    for (const auto& [fingerprint, hints, pinned_at, is_automatic] :
         current_database(session).pinned_plans)
        rows.push_back({Value::int8(static_cast<std::int64_t>(fingerprint)), Value::text(hints),
                        unix_time_value(pinned_at), Value::boolean(is_automatic)});
    return listed_rows(std::move(rows));
}

SetRows read_index_trials(std::span<const Value>, SessionContext& session) {
    PendingRows rows;
    for (const auto& [table, name, command, state, changed_at] :
         current_database(session).index_trials)
        if (session.catalog().relation(table))
            rows.push_back({oid_value(table, type_oid::kRegclass), Value::text(name),
                            Value::text(command), Value::text(state), unix_time_value(changed_at)});
    return listed_rows(std::move(rows));
}

constexpr FunctionSpec kTuningFunctions[] = {
    volatile_call<pin_recorded_plan<false>>(
        16206, "aerolith.pin_plan(int8, int8) -> text",
        "Makes a statement of this database use a plan of aerolith.plan_history. Returns the hints "
        "of that plan."),
    volatile_call<pin_hints>(16207, "aerolith.pin_hints(int8, text) -> text",
                             "Attaches hints to a statement of this database, and returns them."),
    volatile_call<unpin_plan>(
        16208, "aerolith.unpin_plan(int8) -> bool",
        "Removes the pinned plan or hints of a statement. Returns false if it has none."),
    volatile_call<pin_recorded_plan<true>>(16209, "aerolith.revert_plan(int8, int8) -> text",
                                           "Pins a plan on behalf of aerolith.auto_revert_plans."),
    volatile_call<set_index_trial>(
        16210, "aerolith.set_index_trial(regclass, text, text, text) -> void",
        "Stores a row of aerolith.index_trials on behalf of aerolith.auto_index.")};

constexpr SetColumn kPinnedPlanColumns[] = {{"queryid", type_oid::kInt8},
                                            {"hints", type_oid::kText},
                                            {"pinned_at", type_oid::kTimestamptz},
                                            {"is_automatic", type_oid::kBool}};
constexpr SetColumn kIndexTrialColumns[] = {{"relation", type_oid::kRegclass},
                                            {"name", type_oid::kText},
                                            {"command", type_oid::kText},
                                            {"state", type_oid::kText},
                                            {"since", type_oid::kTimestamptz}};
constexpr SetFunctionSpec kTuningSets[] = {
    session_set<read_pinned_plans>(16211, "aerolith.read_pinned_plans() -> setof record",
                                   "Returns the rows of aerolith.pinned_plans.",
                                   kPinnedPlanColumns),
    session_set<read_index_trials>(16212, "aerolith.read_index_trials() -> setof record",
                                   "Returns the rows of aerolith.index_trials.",
                                   kIndexTrialColumns)};

/// Hints need no extension. This one lets the scripts of pg_hint_plan's users run.
BuiltInExtension pg_hint_plan_extension() {
    return {"pg_hint_plan", "1.5.3", "optimizer hints in comments, which are always available"};
}

}  // namespace

Feature plan_tuning_feature() {
    return {.functions = {kTuningFunctions},
            .set_functions = {kTuningSets},
            .extensions = {pg_hint_plan_extension},
            .node_hooks = make_node_hooks<Tuner>};
}

}  // namespace aerolith
