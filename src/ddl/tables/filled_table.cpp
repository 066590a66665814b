#include "ddl/tables/filled_table.h"

#include "executor/operator.h"
#include "planner/planner.h"

namespace aerolith {

Result<std::uint64_t> fill_table(const RelationPtr& table, BoundStatement query,
                                 StatementContext& context) {
    auto insert = std::make_unique<LogicalInsert>();
    insert->table = table;
    insert->alias = table->name;
    ColumnId next = query.next_column;
    for (std::size_t i = 0; i < query.fields.size(); ++i) {
        const ColumnDescriptor& column = table->columns[i];
        insert->values.push_back(
            {column.number, make_column(query.fields[i].id, query.fields[i].type)});
        insert->row.push_back({column.number, next++, column.name, column.type});
    }
    insert->children.push_back(std::move(query.plan));
    PhysicalPlanPtr plan = plan_query(std::move(insert), query.tables, context.eval());
    CollectTarget none;
    return context.run_plan(plan, none);
}

}  // namespace aerolith
