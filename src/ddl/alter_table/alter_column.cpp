#include "catalog/generated_columns.h"
#include "catalog/system_columns.h"
#include "catalog/value_bytes.h"
#include "ddl/alter_table/alter_identity.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "ddl/utility_binder.h"
#include "executor/expression/evaluator.h"
#include "executor/overflow/compression.h"
#include "executor/overflow/stored_pieces.h"
#include "executor/rows/current_layout.h"
#include "parser/ast/alter_table.h"
#include "planner/deparse/catalog_names.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// `kind` is "a generated" or "an identity".
Error special_column(const ColumnDescriptor& column, const RelationDescriptor& table,
                     std::string_view kind) {
    return error(SqlState::kSyntaxError, "column \"{}\" of relation \"{}\" is {} column",
                 column.name, table.name, kind);
}

}  // namespace

Status TableAlteration::add_column(const ast::AlterTableCommand& command) {
    const ast::ColumnDefinition& definition = *command.definition;
    if (table_->find_column(definition.name))
        return context_.skip_or_fail(command.missing_ok,
                                     duplicate_column(definition.name, table_->name));
    RelationDescriptor changed = *table_;
    TableBuilder builder(changed, context_);
    TRY(builder.add_column(definition));
    TRY(fill_new_column(changed));
    TRY(builder.finish_columns());
    TRY(builder.finish_references());
    if (TRY(ensure_overflow_storage(changed, context_)))
        TRY(place_table_replicas(changed, context_));
    return save(changed);
}

Status TableAlteration::fill_new_column(RelationDescriptor& changed) {
    ColumnDescriptor& column = changed.columns.back();
    ExprPtr value = TRY(UtilityBinder(context_.bind_environment()).bind_default(column));
    if (column.generated == 's' || volatility_of(*value) == Volatility::kVolatile) {
        writes_rows_ = true;
    } else {
        std::unique_ptr<ExecContext> exec = context_.make_exec_context();
        Value now = TRY(evaluate_scalar(*value, *exec));
        if (!now.is_null()) {
            TRY(check_current_layout(column.type.oid, now.datum()));
            column.missing_value = value_bytes(now);
        }
        // Stored as the missing value, these bytes would be mistaken for a ValueReference.
        if (may_be_large(column.type) &&
            ValueReference::matches(column.missing_value.value_or(""))) {
            column.missing_value.reset();
            writes_rows_ = true;
        }
        value = make_constant(std::move(now));
    }
    values_[column.number] = {std::move(value)};
    return {};
}

Status TableAlteration::drop_column(const ast::AlterTableCommand& command) {
    if (find_system_column(command.name))
        return error(SqlState::kFeatureNotSupported, "cannot drop system column \"{}\"",
                     command.name);
    RelationDescriptor changed = *table_;
    if (!changed.find_column(command.name))
        return context_.skip_or_fail(command.missing_ok,
                                     undefined_column(command.name, changed.name));
    ColumnDescriptor* column = TRY(column_of(changed, command.name));
    std::int16_t number = column->number;
    TRY(drop_generated_from(command, *column));
    DropPlan dependents(context_);
    dependents.add_column(table_, number);
    std::string what =
        fmt::format("column {} of {}", quoted_name(column->name), dependents.describe(*table_));
    TRY(dependents.check_dependents(command.behavior == ast::DropBehavior::kCascade, what));
    TRY(dependents.execute());
    // Reload the descriptor: some of the dropped dependents were stored in it.
    table_ = context_.catalog().relation(table_->oid);
    changed = *table_;
    bool keys_rows = std::ranges::find(changed.key_columns, number) != changed.key_columns.end();
    std::vector<Oid> gone = indexes_reading(changed, number);
    for (const IndexDescriptor& index : changed.indexes) {
        bool uses = std::ranges::find(index.included, number) != index.included.end();
        for (const IndexColumn& part : index.columns) uses = uses || part.number == number;
        if (uses && std::ranges::find(gone, index.oid) == gone.end()) gone.push_back(index.oid);
    }
    for (Oid oid : gone) TRY(remove_index(changed, oid));
    // A check that reads the column only as a part of the whole row stays.
    for (ConstraintDescriptor& constraint : changed.constraints)
        if (constraint.kind == 'c' &&
            std::ranges::count(own_columns(constraint.check), number) == 0)
            std::erase(constraint.columns, number);
    std::erase_if(changed.constraints, [&](const ConstraintDescriptor& constraint) {
        return (constraint.kind == 'c' || constraint.kind == 'f' || constraint.kind == 'n') &&
               std::ranges::find(constraint.columns, number) != constraint.columns.end();
    });
    mark_dropped(changed, number);
    // Otherwise, every later update would have to look for a reference in the dropped column.
    if (ColumnDescriptor& dropped = changed.columns.begin()[number - 1];
        may_have_references(dropped) &&
        !TRY(has_large_values(changed, context_.transaction(),
                              LatestRowsSnapshot(context_).snapshot())))
        dropped.storage = 'p';
    if (keys_rows) {
        // Without its primary key, the table is rewritten with hidden row ids.
        changed.key_columns.clear();
        writes_rows_ = true;
    }
    return save(changed);
}

Status TableAlteration::drop_generated_from(const ast::AlterTableCommand& command,
                                            const ColumnDescriptor& column) {
    std::vector<std::string> dependents = generated_from(*table_, column.number);
    if (dependents.empty()) return {};
    DropPlan plan(context_);
    std::string table = plan.describe(*table_),
                what = fmt::format("column {} of {}", quoted_name(column.name), table);
    if (command.behavior != ast::DropBehavior::kCascade) {
        std::vector<std::string> lines;
        lines.reserve(dependents.size());
        for (const std::string& name : dependents)
            lines.push_back(
                fmt::format("column {} of {} depends on {}", quoted_name(name), table, what));
        return report_dependents(lines, false, what, context_);
    }
    for (const std::string& name : dependents) {
        context_.notice(Severity::kNotice, "drop cascades to column {} of {}", quoted_name(name),
                        table);
        ast::AlterTableCommand inner = command;
        inner.name = name;
        TRY(drop_column(inner));
    }
    return {};
}

Status TableAlteration::change_default(const ast::AlterTableCommand& command) {
    const bool drops = command.kind != ast::AlterTableKind::kSetDefault;
    RelationDescriptor changed = *table_;
    ColumnDescriptor* column = TRY(column_of(changed, command.name));
    if (column->identity)
        return special_column(*column, changed, "an identity")
            .hint(drops ? "Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY instead." : "");
    if (column->generated)
        return special_column(*column, changed, "a generated")
            .hint(drops && is_virtual_column(*column)
                      ? ""
                      : fmt::format("Use ALTER TABLE ... ALTER COLUMN ... {} EXPRESSION instead.",
                                    drops ? "DROP" : "SET"));
    if (drops) {
        column->default_value.reset();
        column->default_oid = kInvalidOid;
    } else {
        TRY(TableBuilder(changed, context_).set_default(*column, *command.expr));
    }
    return save(changed);
}

Status TableAlteration::set_expression(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    ColumnDescriptor* column = TRY(column_of(changed, command.name));
    if (!column->generated)
        return wrong_column_state(changed, *column, "is not a generated column");
    ast::Constraint generation;
    generation.expr = command.expr;
    TRY(TableBuilder(changed, context_).set_generation(*column, generation));
    // AlteredRows replaces this placeholder, once it has converted the other columns.
    values_[column->number] = {make_constant(Value::null(column->type))};
    writes_rows_ |= !is_virtual_column(*column);
    TRY(drop_column_statistics(table_->oid, column->number, context_));
    return save(changed);
}

Status TableAlteration::drop_expression(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    ColumnDescriptor* column = TRY(column_of(changed, command.name));
    if (is_virtual_column(*column))
        return Error(SqlState::kFeatureNotSupported,
                     "ALTER TABLE / DROP EXPRESSION is not supported for virtual generated columns")
            .detail(fmt::format("Column \"{}\" of relation \"{}\" is a virtual generated column.",
                                column->name, changed.name));
    if (std::exchange(column->generated, 0)) {
        TRY(save(changed));
        return change_default(command);
    }
    return context_.skip_or_fail(command.missing_ok,
                                 wrong_column_state(changed, *column, "is not a generated column"));
}

Status TableAlteration::drop_not_null(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    ColumnDescriptor* column = TRY(column_of(changed, command.name));
    if (column->identity) return special_column(*column, changed, "an identity");
    const ConstraintDescriptor* required = table_->not_null_constraint(column->number);
    if (!required) return {};
    std::erase_if(changed.constraints, [&](const auto& each) { return each.oid == required->oid; });
    return save(changed);
}

Status TableAlteration::change_column(const ast::AlterTableCommand& command) {
    using enum ast::AlterTableKind;
    RelationDescriptor changed = *table_;
    ColumnDescriptor& column = *TRY(column_of(changed, command.name));
    if (command.kind == kSetNotNull) {
        TRY(set_not_null(changed, column.number, is_only_, context_));
    } else if (command.kind == kSetStorage) {
        column.storage = TRY(column_storage(command.name2, column.type));
    } else if (command.kind == kSetCompression) {
        column.compression = TRY(column_compression(command.name2, column.type));
    } else if (command.kind == kAddIdentity) {
        TRY(add_identity(command, changed, column, context_));
    } else if (command.kind == kSetIdentity) {
        TRY(set_identity(command, changed, column, context_));
    } else {
        TRY(drop_identity(command, changed, column, context_));
    }
    return save(changed);
}

}  // namespace aerolith
