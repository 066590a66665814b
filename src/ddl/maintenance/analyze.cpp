#include "ddl/maintenance/analyze.h"

#include "catalog/cold_rows.h"
#include "catalog/statistics_descriptor.h"
#include "catalog/statistics_expressions.h"
#include "ddl/access/disclose.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/bulk/table_job.h"
#include "ddl/catalog/table_size.h"
#include "ddl/command_progress.h"
#include "ddl/maintenance/row_sample.h"
#include "ddl/maintenance/sampled_expressions.h"
#include "ddl/tables/parents.h"
#include "executor/counts/transaction_counts.h"
#include "runtime/failpoint.h"

namespace aerolith {
namespace {

/// Fails if a function in a statistics expression has made the sample of `table` obsolete.
Status check_sampled_table(const RelationDescriptor& table, const Catalog& catalog) {
    const RelationPtr present = catalog.relation(table.oid);
    const auto is_same = [](const ColumnDescriptor& a, const ColumnDescriptor& b) {
        return a.type == b.type && a.dropped == b.dropped;
    };
    if (present && present->storage == table.storage &&
        std::ranges::equal(present->columns, table.columns, is_same))
        return {};
    return error(SqlState::kObjectInUse,
                 "table \"{}\" was changed by its own statistics expression", table.name);
}

/// Samples a table, or all partitions of a partitioned table. `progress` may be nullptr.
Result<TableStatistics> learn(const RelationPtr& table, StatementContext& context, Job* job,
                              CommandProgress* progress) {
    // The rows of a cold partition have not changed since it was last analyzed.
    if (const TableStatisticsPtr known = context.catalog().statistics(table->oid);
        known && is_cold(*table))
        return *known;
    std::vector<RelationPtr> members{table};
    if (table->partition_key)
        members = TRY(lock_descendants(table->oid, RelationLockMode::kAccessShare, context));
    std::erase_if(members, [](const RelationPtr& member) { return member->server; });
    RowSample sample(table, context.catalog(), context.eval(), job);
    std::optional<ScopedRoleSwitch> owner;
    std::optional<SampledExpressions> expressions;
    if (job) {
        NamedRowExpressions evaluated;
        for (const auto& [oid, object] : context.catalog().objects<StatisticsDescriptor>())
            if (object->table == table->oid)
                for (const StoredTree& tree : object->expressions)
                    evaluated.emplace(object->name, tree);
        TRY(expose_rows(table, evaluated, context));
    }
    if (job && has_statistics_expressions(table->oid, context.catalog())) {
        owner.emplace(table->owner, context);
        TRY(expressions.emplace(context).bind(*table));
        sample.add_expressions(*expressions);
    }
    const LatestRowsSnapshot newest(context);
    const bool shows_children = progress && table->partition_key;
    const auto is_leaf = [](const RelationPtr& member) { return !member->partition_key; };
    if (shows_children)
        progress->set("child_tables_total",
                      static_cast<std::uint64_t>(std::ranges::count_if(members, is_leaf)));
    for (const RelationPtr& member : members) {
        if (shows_children) progress->set("current_child_table_relid", member->oid);
        TRY(sample.read(member, newest.snapshot(), context.transaction()));
        if (shows_children && is_leaf(member)) progress->add("child_tables_done", 1);
    }
    if (expressions) TRY(check_sampled_table(*table, context.catalog()));
    if (progress) {
        progress->set_phase("computing statistics");
        TRY(failpoint("analyze.rows_sampled", context.cancel_token()));
    }
    return sample.finish();
}

}  // namespace

Status analyze_table(const RelationPtr& table, StatementContext& context) {
    CommandProgress progress(
        ProgressView::kAnalyze, {}, table->oid,
        table->partition_key ? "acquiring inherited sample rows" : "acquiring sample rows",
        context);
    return run_as_table_job("ANALYZE", table->name, *table, context, [&](Job& job) -> Status {
        return context.store().put(table->oid, TRY(learn(table, context, &job, &progress)));
    });
}

Status analyze_automatically(Oid oid, Job& job, StatementContext& context) {
    if (TRY(context.transaction().lock_relation(oid, RelationLockMode::kShareUpdateExclusive,
                                                WaitPolicy::kSkipLocked)) ==
        LockOutcome::kNotAvailable)
        return {};
    TRY(context.refresh_catalog());
    const RelationPtr table = context.catalog().relation(oid);
    if (!table) return {};
    // The owner of the database controls the default search path and the schema public.
    TRY(context.eval().set_setting("search_path", "pg_catalog, pg_temp", true));
    const TableStatistics statistics = TRY(learn(table, context, &job, nullptr));
    TRY(context.store().put(oid, statistics));
    context.counts().analyzed(oid, true);
    TRY(context.catalog_changed());
    return context.next_transaction();
}

Status count_rows(const RelationPtr& table, StatementContext& context) {
    CommandProgress progress(ProgressView::kVacuum, {}, table->oid, "scanning heap", context);
    progress.set("heap_blks_total", table_blocks(*table, context));
    TableStatistics counted = TRY(learn(table, context, nullptr, nullptr));
    const TableStatisticsPtr known = context.catalog().statistics(table->oid);
    if (known && known->rows == counted.rows) return {};
    counted.columns.clear();
    if (known) counted.columns = known->columns;
    if (known) counted.expressions = known->expressions;
    if (known) counted.groups = known->groups;
    TRY(context.store().put(table->oid, counted));
    return context.catalog_changed();
}

}  // namespace aerolith
