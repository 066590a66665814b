#include "ddl/tables/stored_type.h"

#include "catalog/cold_rows.h"
#include "catalog/index_names.h"
#include "catalog/ledger_options.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/names.h"
#include "ddl/tables/table_builder.h"
#include "executor/rows/change_capture.h"
#include "runtime/stack_depth.h"
#include "types/array/array.h"
#include "types/record/record.h"
#include "types/type_info.h"
#include "types/user_defined/type_nesting.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

struct StoringColumn {
    RelationPtr table;
    const ColumnDescriptor* column;

    std::string name() const { return table->name + "." + column->name; }
};

std::vector<StoringColumn> columns_storing(Oid type, const Catalog& catalog) {
    std::vector<StoringColumn> found;
    for (const auto& [oid, relation] : catalog.relations())
        for (const ColumnDescriptor& column : relation->columns)
            if (!column.dropped && relation->has_rows() && type_contains(column.type.oid, type))
                found.push_back({relation, &column});
    return found;
}

/// Returns "index.column" for an index that stores computed values of `type`, or an empty string.
std::string index_expression_storing(Oid type, const Catalog& catalog) {
    for (const auto& [oid, relation] : catalog.relations())
        for (const IndexDescriptor& index : relation->indexes)
            for (const IndexColumn& key : index.columns)
                if (key.expression && type_contains(key.type.oid, type))
                    return index.name + "." +
                           index_attribute_names(index, *relation)
                               .begin()[&key - index.columns.data()];
    return {};
}

bool is_in_hierarchy(const RelationDescriptor& table, const Catalog& catalog) {
    return !table.parents.empty() || !catalog.children(table.oid).empty();
}

bool can_reshape(const StoringColumn& place, Oid type, const Catalog& catalog) {
    // Without a field, the bounds of a range could be out of order.
    for (const auto& [oid, other] : catalog.types())
        if (other->range && type_contains(oid, type) && type_contains(place.column->type.oid, oid))
            return false;
    // The same ALTER TABLE could be about to rewrite the storing table.
    const RelationPtr altered = catalog.relation_of_type(type);
    return !altered || !is_in_hierarchy(*altered, catalog) ||
           !is_in_hierarchy(*place.table, catalog);
}

/// Converts the values of a row type, wherever they are nested, to its new list of fields.
class RowReshaper {
  public:
    RowReshaper(Oid type, std::span<const ColumnDescriptor> before,
                std::span<const ColumnDescriptor> after)
        : type_(type), before_(before), after_(after) {}

    bool affects(Oid type) const { return type_contains(type, type_); }

    Result<Chunk> convert(Chunk rows, const std::vector<ScanColumn>& columns) const {
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (!affects(columns[i].type.oid)) continue;
            const Vector old = std::exchange(rows.columns[i], Vector(columns[i].type));
            for (std::size_t row = 0; row < rows.size; ++row) {
                if (old.is_null(row))
                    rows.columns[i].set_null(row);
                else
                    rows.columns[i].set_value(row, TRY(convert(columns[i].type, old.at(row))));
            }
        }
        return rows;
    }

  private:
    Result<Value> convert(Type type, Datum value) const {
        TRY(check_stack_depth());
        const TypeInfo& base = type_info(base_type(type).oid);
        if (!affects(base.oid)) return Value::from(type, base.physical, value);
        const auto old = value.as<std::string_view>();
        const std::string bytes = TRY(base.is_array() ? convert_array(base, ArrayView(old))
                                                      : convert_row(base, read_record(old)));
        return Value::from(type, base.physical, Datum::of<std::string_view>(bytes));
    }

    Result<std::string> convert_array(const TypeInfo& type, const ArrayView& array) const {
        ArrayBuilder elements(array.element_type());
        for (ArrayView::Cursor at = array.elements(); at.next();) {
            if (at.is_null())
                elements.add_null();
            else
                elements.add_value(TRY(convert({type.element}, at.datum())));
            if (elements.bytes() > kMaxArrayBytes) return array_too_large();
        }
        std::string bytes;
        elements.finish(array.dimensions(), bytes);
        return bytes;
    }

    std::vector<RecordField> new_fields(const std::vector<RecordField>& old) const {
        std::vector<RecordField> fields;
        auto next = old.begin();
        for (std::size_t i = 0; i < after_.size(); ++i) {
            const bool existed = i < before_.size() && !before_[i].dropped && next != old.end();
            const RecordField field =
                existed ? *next++ : RecordField{after_[i].name, after_[i].type.oid};
            if (!after_[i].dropped) fields.push_back(field);
        }
        return fields;
    }

    Result<std::string> convert_row(const TypeInfo& type, std::vector<RecordField> fields) const {
        if (type.oid == type_) fields = new_fields(fields);
        RecordBuilder row(fields.size());
        for (const RecordField& field : fields) {
            const Value value =
                field.is_null ? Value::null({field.type}) : TRY(convert({field.type}, field.value));
            row.add(field.name, Vector::constant(value), 0);
        }
        return std::string(row.bytes());
    }

    const Oid type_;
    const std::span<const ColumnDescriptor> before_, after_;
};

Status reshape_table(const RelationPtr& table, const RowReshaper& reshaper,
                     StatementContext& context) {
    if (ledger_table_id(*table)) return ledger_forbids("change a type that is stored in", *table);
    if (is_cold(*table)) return needs_warm_rows("change a type that is stored in", *table);
    TRY(require_unused(*table, "ALTER TABLE", context));
    RelationDescriptor changed = *table;
    TRY(allocate_new_storage(changed, context));
    for (ColumnDescriptor& column : changed.columns) {
        if (column.dropped || !reshaper.affects(column.type.oid)) continue;
        column.missing_value.reset();
        TRY(capture_conversion(*table, {&column.number, 1}, context.transaction()));
        TRY(drop_column_statistics(table->oid, column.number, context));
        TRY(context.catalog_changed());
    }
    TRY(context.save(changed));
    const std::vector<ScanColumn> columns = numbered_row(*table);
    Status rewritten =
        rewrite_table(table, context.catalog().relation(table->oid), context,
                      [&](const Chunk& rows) { return reshaper.convert(rows, columns); });
    if (rewritten.ok() ||
        (context.role_restriction() != kCascadedDrop && acts_as_owner(table->owner, context)))
        return rewritten;
    // The error was raised as the table's owner, and can contain values that the caller may not read.
    TRY(context.cancel_token().check());
    return error(rewritten.error().state(),
                 "could not rewrite table \"{}\" for the changed row type", table->name);
}

}  // namespace

std::string column_storing(Oid type, const Catalog& catalog) {
    const std::vector<StoringColumn> found = columns_storing(type, catalog);
    return found.empty() ? index_expression_storing(type, catalog) : found.front().name();
}

std::string column_blocking_reshape(Oid type, const Catalog& catalog) {
    for (const StoringColumn& place : columns_storing(type, catalog))
        if (!can_reshape(place, type, catalog)) return place.name();
    for (const auto& [oid, table] : catalog.relations()) {
        if (!table->partition_key) continue;
        for (const IndexColumn& key : table->partition_key->columns)
            if (type_contains(key.type.oid, type))
                return table->name + "." + (key.number ? table->column(key.number).name : "expr");
    }
    return index_expression_storing(type, catalog);
}

Status drop_row_type_statistics(Oid type, StatementContext& context) {
    const auto has_rows = [&](const ExpressionStatistics::value_type& entry) {
        const ColumnStatistics& of = entry.second;
        const std::vector<Value>& values =
            of.common_values.empty() ? of.histogram : of.common_values;
        return !values.empty() && type_contains(values.front().type().oid, type);
    };
    std::vector<Oid> tables;
    for (const auto& [oid, table] : context.catalog().relations())
        if (const TableStatisticsPtr known = context.catalog().statistics(oid);
            known && std::ranges::any_of(known->expressions, has_rows))
            tables.push_back(oid);
    constexpr std::int16_t kNoColumn = 0;
    for (const Oid table : tables) TRY(drop_column_statistics(table, kNoColumn, context));
    return tables.empty() ? Status() : context.catalog_changed();
}

Status reshape_stored_values(Oid type, std::span<const ColumnDescriptor> before,
                             std::span<const ColumnDescriptor> after, StatementContext& context) {
    if (std::ranges::equal(before, after, {}, &ColumnDescriptor::dropped,
                           &ColumnDescriptor::dropped))
        return {};
    TRY(drop_row_type_statistics(type, context));
    std::set<Oid> tables;
    // Repeat until stable: a table may have gained a child during a lock wait.
    for (std::size_t locked = 0;; locked = tables.size()) {
        for (const StoringColumn& place : columns_storing(type, context.catalog()))
            if (tables.insert(place.table->oid).second)
                TRY(context.transaction().lock_relation(place.table->oid,
                                                        RelationLockMode::kAccessExclusive));
        if (tables.size() == locked) break;
        TRY(context.refresh_catalog());
    }
    for (const Oid oid : tables)
        if (const RelationPtr table = context.catalog().relation(oid))
            TRY(reshape_table(table, RowReshaper(type, before, after), context));
    return {};
}

}  // namespace aerolith
