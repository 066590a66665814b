#include "executor/statements/analyze.h"

#include "executor/statements/parents.h"
#include "executor/statements/row_sample.h"
#include "executor/statements/table_job.h"
#include "executor/statements/table_rewrite.h"

namespace aerolith {
namespace {

/// Of a partitioned table from all its partitions.
Result<TableStatistics> learn(const RelationPtr& table, StatementContext& context, Job* job) {
    std::vector<RelationPtr> members{table};
    if (table->partition_key)
        members = TRY(lock_descendants(table->oid, RelationLockMode::kAccessShare, context));
    RowSample sample(table, context.eval(), job);
    const NewestRows newest(context);
    for (const RelationPtr& member : members)
        TRY(sample.read(member, newest.snapshot(), context.transaction()));
    return sample.finish();
}

}  // namespace

Status analyze_table(const RelationPtr& table, StatementContext& context) {
    return run_as_table_job("ANALYZE", table->name, *table, context, [&](Job& job) -> Status {
        return context.store().put(table->oid, TRY(learn(table, context, &job)));
    });
}

Status count_rows(const RelationPtr& table, StatementContext& context) {
    TableStatistics counted = TRY(learn(table, context, nullptr));
    const TableStatisticsPtr known = context.catalog().statistics(table->oid);
    if (known && known->rows == counted.rows) return {};
    counted.columns.clear();
    if (known) counted.columns = known->columns;
    TRY(context.store().put(table->oid, counted));
    return context.catalog_changed();
}

}  // namespace aerolith
