#include "features/incremental_views/view_update.h"

#include "catalog/incremental_view.h"
#include "planner/incremental/delta_plans.h"
#include "planner/planner.h"
#include "replication/views/source_changes.h"
#include "replication/views/view_groups.h"
#include "replication/views/view_rows.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"

namespace aerolith {

ViewUpdate::ViewUpdate(RelationPtr view, const IncrementalQuery& query,
                       std::span<const TableUse> tables, SessionContext& session,
                       StatementRunner& runner)
    : view_(std::move(view)),
      query_(query),
      tables_(tables),
      session_(session),
      runner_(runner),
      context_(session.make_exec_context()) {}

Result<std::optional<std::uint64_t>> ViewUpdate::apply_changes(ChangeReader& reader) {
    SourceChanges changes(query_, *context_);
    if (!TRY(changes.read(reader))) return std::optional<std::uint64_t>();
    std::map<Oid, std::uint64_t> sizes;
    Inputs inputs;
    std::uint64_t total = 0;
    for (auto& [table, changed] : changes.tables()) {
        total += sizes[table] = changed.rows();
        inputs[table] = &changed;
    }
    if (total > 0) {
        ViewRows rows(view_, *context_);
        TRY(apply(make_delta_plans(query_, sizes), inputs, rows));
    }
    return std::optional(total);
}

Status ViewUpdate::rebuild() {
    ViewRows rows(view_, *context_);
    TRY(rows.clear());
    std::vector<LogicalPtr> plans;
    plans.push_back(query_.input->clone());
    return apply(std::move(plans), {}, rows);
}

Status ViewUpdate::apply(std::vector<LogicalPtr> plans, const Inputs& inputs, ViewRows& rows) {
    ViewGroups groups(view_state_storage(*view_), query_, *context_);
    for (LogicalPtr& plan : plans)
        TRY(run(plan_query(std::move(plan), tables_, session_.eval()), inputs,
                [&](const Chunk& changed) { return groups.add(changed); }));
    const PhysicalPlanPtr output = plan_query(query_.output->clone(), tables_, session_.eval());
    TRY(groups.finish([&](std::set<std::string> outdated, SpooledCte& results) -> Status {
        if (results.rows() > 0)
            TRY(run(output, {{IncrementalQuery::kGroupRows, &results}},
                    [&](const Chunk& tagged) { return rows.write(tagged, outdated); }));
        for (const std::string& link : outdated) TRY(rows.erase(link));
        return {};
    }));
    return rows.finish();
}

Status ViewUpdate::run(const PhysicalPlanPtr& plan, const Inputs& inputs,
                       ChunkVisitor::Visit visit) {
    if (plan->constant_error) return plan->constant_error->clone();
    StatementRun statement(plan, runner_);
    statement.open_at(context_->snapshot).statement.ctes = inputs;
    ChunkVisitor target(std::move(visit));
    return statement.run(target);
}

}  // namespace aerolith
