#include "sysviews/sampled_session.h"
#include "sysviews/sources.h"
#include "sysviews/statistics_privileges.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

/// The names of the columns that show one StatementRecord::Durations.
struct DurationColumns {
    std::string_view total, min, max, squared;
};

void set_durations(RowBuilder& row, const DurationColumns& columns,
                   const StatementRecord::Durations& durations) {
    const auto millis = [](std::int64_t nanos) { return static_cast<double>(nanos) / 1e6; };
    row.set(columns.total, millis(durations.total_nanos));
    row.set(columns.min, millis(durations.min_nanos));
    row.set(columns.max, millis(durations.max_nanos));
    row.set(columns.squared, durations.squared_nanos / 1e12);
}

}  // namespace

Status produce_statements(SystemViewContext& context, RowBuilder& row) {
    const StatisticsPrivileges rights(context.session);
    // These numbers distinguish statements whose queryid is hidden, without revealing anything about them.
    std::map<std::uint64_t, std::size_t> numbers;
    for (const auto& [node, records] :
         context.session.parts().cluster_sessions.all_statements(context.session.cancel_token())) {
        for (const StatementRecord& record : records) {
            const auto& [role, database, fingerprint, is_nested] = record.key;
            row.set("node", node).set("userid", role).set("dbid", database);
            row.set("statement", numbers.emplace(fingerprint, numbers.size() + 1).first->second);
            if (rights.sees(role))
                row.set("queryid", fingerprint).set("query", record.text);
            else
                row.set("query", StatisticsPrivileges::kHidden);
            row.set("toplevel", !is_nested).set("stats_since", record.since - kUnixMicrosAt2000);
            row.set("minmax_stats_since", record.extremes_since - kUnixMicrosAt2000);
            row.set("calls", record.executions.count).set("plans", record.plans.count);
            set_durations(row, {"total_time", "min_time", "max_time", "squared_time"},
                          record.executions);
            set_durations(
                row, {"total_plan_time", "min_plan_time", "max_plan_time", "squared_plan_time"},
                record.plans);
            TRY(row.set("rows", record.rows).emit());
        }
    }
    return {};
}

Status produce_session_history(SystemViewContext& context, RowBuilder& row) {
    const StatisticsPrivileges rights(context.session);
    for (const auto& [node, samples] :
         context.session.parts().cluster_sessions.all_history(context.session.cancel_token())) {
        for (const SessionSample& sample : samples) {
            if (!rights.sees(sample.role)) continue;
            row.set("sample_time", sample.time - kUnixMicrosAt2000).set("node", node);
            row.set("pid", sample.process_id).set("datid", sample.database);
            set_sample(row.set("usesysid", sample.role), sample);
            TRY(row.emit());
        }
    }
    return {};
}

}  // namespace aerolith
