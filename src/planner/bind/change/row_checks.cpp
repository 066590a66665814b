#include "planner/bind/change/row_checks.h"

#include "catalog/generated_columns.h"
#include "catalog/partitions.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/foreign_source.h"
#include "planner/bind/stored/partition_conditions.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

Status bind_generated(BindContext& context, LogicalModify& modify) {
    for (const ColumnDescriptor& column : modify.table->columns) {
        if (column.dropped || !column.generated) continue;
        // NULL also replaces any value that a BEFORE trigger assigns to a virtual column.
        ExprPtr value =
            is_virtual_column(column)
                ? make_constant(Value::null(column.type))
                : TRY(bind_stored(context, *column.default_value, modify.table.get(), modify.row));
        modify.generated.push_back(
            {column.number, TRY(assign_to_column(context, std::move(value), column))});
    }
    return {};
}

/// Adds the NOT NULL constraints that the executor cannot check by ColumnDescriptor::not_null: those that are NOT VALID,
/// and those of virtual columns.
void bind_not_null_checks(LogicalModify& modify) {
    const RelationDescriptor& table = *modify.table;
    for (const ConstraintDescriptor& constraint : table.constraints) {
        if (constraint.kind != 'n') continue;
        const ColumnDescriptor& column = table.column(constraint.columns[0]);
        if (constraint.validated && !is_virtual_column(column)) continue;
        const auto read = std::ranges::find(modify.row, column.number, &ScanColumn::number);
        if (read == modify.row.end()) continue;
        modify.checks.push_back(
            {RowCheck::Kind::kNotNull, column.name,
             make_predicate(ExprKind::kIsNotNull, make_column(read->id, read->type))});
    }
}

/// Expands the virtual columns in all constraints. The expansion of the statement does not reach the constraints of
/// partitions, or those of COPY.
Status bind_virtual_checks(BindContext& context, LogicalModify& modify) {
    const RelationDescriptor& table = *modify.table;
    for (RowCheck& check : modify.checks)
        if (check.kind == RowCheck::Kind::kConstraint || check.kind == RowCheck::Kind::kNotNull)
            check.condition =
                TRY(expand_virtual_columns(context, std::move(check.condition), table, modify.row));
    return {};
}

}  // namespace

void bind_foreign_keys(BindContext& context, LogicalModify& modify) {
    const Catalog& catalog = context.environment.catalog;
    auto add = [&](const RelationPtr& table, std::size_t position, const RelationPtr& referenced,
                   std::vector<ForeignKeyUse>& to) {
        if (table->constraints[position].not_enforced) return;
        to.push_back({table, position, referenced, context.names.schema_name(*table),
                      context.names.schema_name(*referenced)});
    };
    const std::vector<ConstraintDescriptor>& own = modify.table->constraints;
    for (std::size_t i = 0; i < own.size() && modify.kind != LogicalKind::kDelete; ++i) {
        if (own[i].kind != 'f') {
            if (own[i].is_checked_after_statement())
                add(modify.table, i, modify.table, modify.references);
            continue;
        }
        if (RelationPtr referenced = catalog.relation(own[i].referenced_table))
            add(modify.table, i, referenced, modify.references);
    }
    std::set<Oid> referencing;
    for (RelationPtr part = modify.table; part;
         part = part->partition_bound ? catalog.relation(part->parents[0]) : nullptr)
        for (const Oid oid : catalog.referencing(part->oid)) referencing.insert(oid);
    for (const Oid oid : referencing) {
        const RelationPtr table = catalog.relation(oid);
        for (std::size_t i = 0; i < table->constraints.size(); ++i) {
            const ConstraintDescriptor& constraint = table->constraints[i];
            if (constraint.kind == 'f' && !constraint.parent &&
                is_part_of(*modify.table, constraint.referenced_table, catalog))
                add(table, i, catalog.relation(constraint.referenced_table), modify.referenced_by);
        }
    }
}

Status bind_checks(BindContext& context, LogicalModify& modify) {
    const auto unnoted = context.uses.pause_column_tracking();
    const auto of_views = std::ssize(modify.checks);
    TRY(bind_foreign_change(context, modify));
    TRY(bind_generated(context, modify));
    bind_foreign_keys(context, modify);
    for (const ConstraintDescriptor& constraint : modify.table->constraints) {
        if (constraint.kind != 'c' || constraint.not_enforced) continue;
        RowCheck check{RowCheck::Kind::kConstraint, constraint.name};
        {
            const auto lazily = context.uses.deny_at_evaluation(check.denial);
            check.condition =
                TRY(bind_stored(context, *constraint.check, modify.table.get(), modify.row));
        }
        modify.checks.push_back(std::move(check));
    }
    // PostgreSQL checks constraints in the order of their names.
    std::ranges::sort(modify.checks.begin() + of_views, modify.checks.end(), {}, &RowCheck::name);
    bind_not_null_checks(modify);
    if (has_virtual_columns(*modify.table)) TRY(bind_virtual_checks(context, modify));
    if (modify.table->partition_key) return {};  // partition routing checks the bound
    if (ExprPtr within = TRY(bind_partition_condition(context, *modify.table, modify.row)))
        modify.checks.push_back({RowCheck::Kind::kPartition, {}, std::move(within)});
    return {};
}

}  // namespace aerolith
