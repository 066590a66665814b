// ALTER TABLE ... ALTER COLUMN ... TYPE. The table is rewritten unless the new type only widens the old one. The
// column's constraints and indexes must hold for the new type and values.
#include <algorithm>

#include "catalog/column_type.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/alter_identity.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/tables/referencing.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/stored_type.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/virtual_column_rules.h"
#include "ddl/utility_binder.h"
#include "parser/ast/alter_table.h"
#include "types/type_info.h"
#include "types/widening.h"

namespace aerolith {

Status TableAlteration::alter_type(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    ColumnDescriptor* column = TRY(column_of(changed, command.name));
    if (values_.contains(column->number))
        return error(SqlState::kFeatureNotSupported, "cannot alter type of column \"{}\" twice",
                     column->name);
    UtilityBinder binder(context_.bind_environment());
    Type type = TRY(binder.bind_type_name(*command.definition->type));
    TRY(require_usage(type.oid, context_));
    TRY(check_column_type(column->name, type));
    if (command.expr && table_->server) return wrong_object_type(table_->name, "table");
    ExprPtr value;
    if (command.expr && column->generated)
        return error(SqlState::kInvalidColumnDefinition,
                     "cannot specify USING when altering type of generated column")
            .detail(fmt::format("Column \"{}\" is a generated column.", column->name));
    if (command.expr) {
        value = TRY(binder.bind_table_expression(*command.expr, before_.get(),
                                                 numbered_row(*before_), ExprPlace::kTransform));
        if (value->is_constant() && value->value().is_null())
            value = make_constant(Value::null(type));
    } else if (table_->server) {
        value = make_constant(Value::null(type));  // a foreign table has no rows to convert
    } else {
        value = make_column(static_cast<ColumnId>(column->number), column->type);
    }
    if (!binder.coercer().can_coerce(value->type.oid, type.oid, CastContext::kAssignment)) {
        if (command.expr)
            return error(SqlState::kDatatypeMismatch,
                         "result of USING clause for column \"{}\" cannot be cast automatically to "
                         "type {}",
                         column->name, format_type({type.oid}))
                .hint("You might need to add an explicit cast.");
        return error(SqlState::kDatatypeMismatch,
                     "column \"{}\" cannot be cast automatically to type {}", column->name,
                     format_type({type.oid}))
            .hint(fmt::format("You might need to specify \"USING {}::{}\".", column->name,
                              format_type(type)));
    }
    value = TRY(binder.coercer().coerce(std::move(value), type, CastContext::kAssignment));
    std::int16_t number = column->number;
    TRY(check_type_may_change({table_->oid, number}, column->name, context_));
    const std::string collation =
        TRY(stored_collation(command.definition->collation, type, context_));
    // Index expressions, predicates and checks can give other results under another collation.
    const bool keeps_rows =
        !command.expr && is_widening(column->type, type) && collation == column->collation;
    column->type = type;
    column->collation = collation;
    column->storage = column->compression = 0;  // as in PostgreSQL
    if (keeps_rows && TRY(ensure_overflow_storage(changed, context_)))
        TRY(place_table_replicas(changed, context_));
    if (!keeps_rows) column->missing_value.reset();
    if (column->identity)
        TRY(retype_identity(*command.definition->type, changed, *column, context_));
    if (retyped_.empty()) before_retyping_ = table_;
    retyped_.push_back(number);
    TRY(drop_column_statistics(table_->oid, number, context_));
    TRY(save(changed));
    values_[number] = {std::move(value), keeps_rows};
    writes_rows_ |= !keeps_rows;
    return {};
}

Status TableAlteration::finish_types() {
    if (retyped_.empty()) return {};
    const std::vector<std::int16_t> columns = std::exchange(retyped_, {});
    RelationDescriptor changed = *context_.catalog().relation(table_->oid);
    TRY(rebind_for_new_types(*before_retyping_, changed, columns, context_));
    for (const std::int16_t column : columns)
        TRY(check_virtual_definition(changed.column(column), changed, context_));
    TRY(TableBuilder(changed, context_).retype_indexes(columns, writes_rows_));
    TRY(save(changed));
    for (const std::int16_t column : columns) TRY(check_references(column));
    return drop_row_type_statistics(table_->row_type, context_);
}

std::vector<ForeignKeyUse> TableAlteration::foreign_keys_with(std::int16_t column) {
    auto has = [&](const std::vector<std::int16_t>& columns) {
        return std::ranges::find(columns, column) != columns.end();
    };
    std::vector<ForeignKeyUse> uses = referencing_constraints(*table_, context_.catalog());
    std::erase_if(
        uses, [&](const ForeignKeyUse& use) { return !has(use.constraint().referenced_columns); });
    for (std::size_t i = 0; i < table_->constraints.size(); ++i) {
        const ConstraintDescriptor& constraint = table_->constraints[i];
        if (constraint.kind == 'f' && has(constraint.columns))
            uses.push_back(foreign_key_use(table_, i, context_.catalog()));
    }
    return uses;
}

Status TableAlteration::check_references(std::int16_t column) {
    for (const ForeignKeyUse& use : foreign_keys_with(column)) {
        RelationDescriptor table = *use.table;
        TRY(TableBuilder(table, context_).check_key_types(use.constraint(), *use.referenced));
    }
    return {};
}

}  // namespace aerolith
