#include "session/feature.h"

#include <cmath>

#include "catalog/authority.h"
#include "features/monitoring_history/index_advice.h"
#include "features/monitoring_history/node_history.h"
#include "functions/set/value_rows.h"
#include "session/instance_parts.h"
#include "session/session_function.h"
#include "session/state/session_context.h"

namespace aerolith {
namespace history {
namespace {

/// Returns the earliest time to show. A record is deleted only after its end has expired.
std::int64_t earliest_shown(SessionContext& session) {
    return system_clock().wall_micros() -
           session.parts().setting_files->integer("aerolith.monitoring_retention") * kSecond;
}

/// Writes directly into the vectors, because a query for the last hour filters the points of 30 days.
class MetricRows final : public SetSource {
  public:
    MetricRows(Records records, std::int64_t earliest)
        : records_(std::move(records)), earliest_(earliest) {}

    Status next(EvalContext& context, Chunk& out) override {
        if (out.columns.size() == 1)
            return not_supported("aerolith.read_metric_history() in a select list")
                .hint("Query the view aerolith.metric_history.");
        for (out.size = 0; out.size + kMetricCount <= kVectorSize;) {
            if (position_ < samples_.size()) {
                add(samples_[position_++], out);
                continue;
            }
            TRY(context.check_interrupts());
            if (records_.empty()) break;
            const auto record = records_.extract(records_.begin());
            auto decoded = decode_fields<std::vector<MetricSample>>(record.mapped());
            samples_ = decoded.ok() ? std::move(*decoded) : std::vector<MetricSample>();
            node_ = static_cast<std::int32_t>(record.key().node);
            position_ = 0;
        }
        return {};
    }

  private:
    void add(const MetricSample& sample, Chunk& out) const {
        if (sample.time < earliest_) return;
        for (std::size_t i = 0; i < kMetricCount && i < sample.values.size(); ++i) {
            if (std::isnan(sample.values[i])) continue;
            out.columns[0].data<std::int64_t>()[out.size] = sample.time - kUnixMicrosAt2000;
            out.columns[1].data<std::int32_t>()[out.size] = node_;
            out.columns[2].data<std::string_view>()[out.size] = kMetricNames[i];
            out.columns[3].data<double>()[out.size++] = sample.values[i];
        }
    }

    Records records_;
    const std::int64_t earliest_;
    std::vector<MetricSample> samples_;  // of the current record
    std::size_t position_ = 0;
    std::int32_t node_ = 0;
};

Result<Records> read_records(RecordKind kind, SessionContext& session) {
    return session.parts().feature<NodeHistory>().read(kind, session.cancel_token());
}

SetRows read_metric_history(std::span<const Value>, SessionContext& session) {
    return std::unique_ptr<SetSource>(std::make_unique<MetricRows>(
        TRY(read_records(RecordKind::kMetrics, session)), earliest_shown(session)));
}

SetRows read_statement_history(std::span<const Value>, SessionContext& session) {
    Records records = TRY(read_records(RecordKind::kStatements, session));
    const std::int64_t earliest = earliest_shown(session);
    const AccessChecker authority(session.catalog(), session.database());
    const Oid self = session.current_role();
    const bool sees_all = authority.acts_as(self, kReadAllStatsRole);
    const auto text = [](const std::string& of) {
        return of.empty() ? no_text() : Value::text(of);
    };
    const auto millis = [](std::int64_t nanos) {
        return Value::of<double>({type_oid::kFloat8}, static_cast<double>(nanos) / 1e6);
    };
    PendingRows rows;
    while (!records.empty()) {
        TRY(session.cancel_token().check());
        const auto record = records.extract(records.begin());
        const auto statements = decode_fields<std::vector<TopStatement>>(record.mapped());
        if (!statements.ok()) continue;
        for (const auto& [key, database, role, query, period] : *statements) {
            if (period.slowest_at < earliest || !(sees_all || authority.acts_as(self, key.role)))
                continue;
            rows.push_back({unix_time_value(period.slowest_at),
                            Value::int4(static_cast<std::int32_t>(record.key().node)),
                            text(database), text(role),
                            Value::int8(static_cast<std::int64_t>(key.fingerprint)), text(query),
                            Value::int8(period.calls), millis(period.total_nanos),
                            millis(period.max_nanos), Value::int8(period.rows), text(period.plan)});
        }
    }
    return listed_rows(std::move(rows));
}

Result<std::vector<RecordedPlan>> read_plans(SessionContext& session) {
    // Reading the uses also records the newest descriptions.
    Records uses = TRY(read_records(RecordKind::kPlanUses, session));
    return recorded_plans(std::move(uses), TRY(read_records(RecordKind::kPlanTexts, session)),
                          earliest_shown(session));
}

bool may_see_plan(const RecordedPlan& plan, SessionContext& session) {
    const AccessChecker authority(session.catalog(), session.database());
    return authority.acts_as(session.current_role(), kReadAllStatsRole) ||
           authority.acts_as(session.current_role(), plan.key.role);
}

SetRows read_plan_history(std::span<const Value>, SessionContext& session) {
    const auto text = [](const std::string& of) {
        return of.empty() ? no_text() : Value::text(of);
    };
    const auto real = [](double number) { return Value::of<double>({type_oid::kFloat8}, number); };
    const auto id = [](std::uint64_t bits) { return Value::int8(static_cast<std::int64_t>(bits)); };
    const auto count = [](double number) {
        return Value::int8(number >= 0 && number < 1e18 ? static_cast<std::int64_t>(number) : 0);
    };
    PendingRows rows;
    for (const RecordedPlan& plan : TRY(read_plans(session))) {
        TRY(session.cancel_token().check());
        const auto database = session.catalog().databases().find(plan.key.database);
        if (database == session.catalog().databases().end() || !may_see_plan(plan, session))
            continue;
        const RoleDescriptor* role = session.catalog().role(plan.key.role);
        const auto& [calls, returned, nanos, squared_nanos, first_at, last_at] = plan.total;
        const double mean = nanos / calls;
        const bool is_pinned =
            std::ranges::any_of(database->second->pinned_plans, [&](const PinnedPlan& pinned) {
                return pinned.fingerprint == plan.key.fingerprint &&
                       pinned.hints == plan.description.hints;
            });
        rows.push_back({text(database->second->name), role ? text(role->name) : no_text(),
                        id(plan.key.fingerprint), id(plan.key.plan), text(plan.description.query),
                        count(calls), real(nanos / 1e6), real(mean / 1e6),
                        real(std::sqrt(std::max(0.0, squared_nanos / calls - mean * mean)) / 1e6),
                        count(returned), unix_time_value(first_at), unix_time_value(last_at),
                        Value::boolean(plan.is_current), Value::boolean(is_pinned),
                        plan.better_plan ? real(plan.slowdown) : Value::null({type_oid::kFloat8}),
                        plan.better_plan ? id(plan.better_plan) : Value::null({type_oid::kInt8}),
                        text(plan.description.hints), text(plan.description.plan)});
    }
    return listed_rows(std::move(rows));
}

SetRows read_index_advice(std::span<const Value>, SessionContext& session) {
    std::vector<RecordedPlan> plans = TRY(read_plans(session));
    std::erase_if(
        plans, [&](const RecordedPlan& plan) { return plan.key.database != session.database(); });
    return listed_rows(TRY(index_advice(
        plans, [&](const RecordedPlan& plan) { return may_see_plan(plan, session); }, session)));
}

constexpr SetColumn kPlanColumns[] = {{"database", type_oid::kText},
                                      {"role", type_oid::kText},
                                      {"queryid", type_oid::kInt8},
                                      {"planid", type_oid::kInt8},
                                      {"query", type_oid::kText},
                                      {"calls", type_oid::kInt8},
                                      {"total_ms", type_oid::kFloat8},
                                      {"mean_ms", type_oid::kFloat8},
                                      {"stddev_ms", type_oid::kFloat8},
                                      {"rows", type_oid::kInt8},
                                      {"first_used", type_oid::kTimestamptz},
                                      {"last_used", type_oid::kTimestamptz},
                                      {"is_current", type_oid::kBool},
                                      {"is_pinned", type_oid::kBool},
                                      {"slowdown", type_oid::kFloat8},
                                      {"better_planid", type_oid::kInt8},
                                      {"hints", type_oid::kText},
                                      {"plan", type_oid::kText}};
constexpr Oid kInt8ArrayType = 1016;
constexpr SetColumn kAdviceColumns[] = {
    {"action", type_oid::kText}, {"relation", type_oid::kRegclass}, {"command", type_oid::kText},
    {"reason", type_oid::kText}, {"saved_ms", type_oid::kFloat8},   {"bytes", type_oid::kInt8},
    {"calls", type_oid::kInt8},  {"queryids", kInt8ArrayType}};
constexpr SetColumn kMetricColumns[] = {{"time", type_oid::kTimestamptz},
                                        {"node", type_oid::kInt4},
                                        {"metric", type_oid::kText},
                                        {"value", type_oid::kFloat8}};
constexpr SetColumn kStatementColumns[] = {
    {"time", type_oid::kTimestamptz}, {"node", type_oid::kInt4},
    {"database", type_oid::kText},    {"role", type_oid::kText},
    {"queryid", type_oid::kInt8},     {"query", type_oid::kText},
    {"calls", type_oid::kInt8},       {"total_ms", type_oid::kFloat8},
    {"max_ms", type_oid::kFloat8},    {"rows", type_oid::kInt8},
    {"plan", type_oid::kText}};
constexpr SetFunctionSpec kHistorySets[] = {
    session_set<read_metric_history>(16172, "aerolith.read_metric_history() -> setof record",
                                     "Returns the rows of aerolith.metric_history.",
                                     kMetricColumns),
    session_set<read_statement_history>(16173, "aerolith.read_statement_history() -> setof record",
                                        "Returns the rows of aerolith.statement_history.",
                                        kStatementColumns),
    session_set<read_plan_history>(16204, "aerolith.read_plan_history() -> setof record",
                                   "Returns the rows of aerolith.plan_history.", kPlanColumns),
    session_set<read_index_advice>(16205, "aerolith.read_index_advice() -> setof record",
                                   "Returns the rows of aerolith.index_advice.", kAdviceColumns)};

}  // namespace
}  // namespace history

Feature monitoring_history_feature() {
    return {.set_functions = {history::kHistorySets},
            .node_services = {history::kRecentHistory},
            .node_hooks = make_node_hooks<history::NodeHistory>};
}

}  // namespace aerolith
