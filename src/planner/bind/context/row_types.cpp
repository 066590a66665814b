#include "planner/bind/context/row_types.h"

#include "catalog/system_row_types.h"
#include "functions/registry.h"
#include "planner/bind/context/statement_uses.h"
#include "planner/bind/resolve.h"
#include "types/text/collation.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

std::vector<RowField> RowTypes::fields_of_type(Oid type) const {
    std::vector<RowField> fields;
    if (type < kFirstCatalogType) return fields;
    if (const VirtualTable* table = system_table_of_type(type))
        for (const VirtualTable::Column& column : table->columns)
            fields.push_back({column.name, column.type});
    auto add = [&](const std::vector<ColumnDescriptor>& columns) {
        for (const ColumnDescriptor& column : columns) {
            if (column.dropped) continue;
            fields.push_back({column.name, column.type});
            if (column.collation.empty()) continue;
            fields.back().collation = find_collation(column.collation);
            uses_.note_collation();
        }
    };
    if (const TypePtr composite = catalog_.types().find(type))
        add(composite->attributes);
    else if (const RelationPtr relation = catalog_.relation_of_type(type))
        add(relation->columns);
    return fields;
}

bool RowTypes::has_columns(Oid type) const {
    return !fields_of_type(base_type({type}).oid).empty();
}

std::vector<RowField> RowTypes::fields_of_row(const Expr& record) const {
    std::vector<RowField> fields = fields_of_type(base_type(record.type).oid);
    if (!fields.empty()) return fields;
    if (record.kind == ExprKind::kFunction && record.call().function->routine) {
        for (const auto& [name, type] : record.call().function->routine->columns)
            fields.push_back(
                {std::string(name),
                 set_column_type(type, record.call().function->signature, record.children)});
    } else if (record.kind == ExprKind::kFunction && record.type.oid == type_oid::kRecord) {
        if (const SetFunction* row = Registry::instance().set(record.call().function->spec->oid))
            for (const auto& [name, type] : row->spec->columns)
                fields.push_back({std::string(name), {type}});
    } else if (record.kind == ExprKind::kSetFunction) {
        const auto* function = record.get<const SetFunction*>();
        for (const auto& [name, type] : function->spec->columns)
            fields.push_back(
                {std::string(name), set_column_type(type, function->signature, record.children)});
    } else if (record.kind == ExprKind::kColumn) {
        if (auto known = row_fields_.find(record.column()); known != row_fields_.end())
            return known->second;
    } else if (record.kind == ExprKind::kSubquery &&
               record.get<SubqueryCall>().kind == SubqueryKind::kScalar) {
        const ColumnId column = record.get<SubqueryCall>().columns.front();
        if (auto known = row_fields_.find(column); known != row_fields_.end()) return known->second;
    } else if (record.kind == ExprKind::kRow) {
        const RowCall& call = record.get<RowCall>();
        for (std::size_t i = 0; i < call.names.size(); ++i)
            fields.push_back({call.names[i], record.children[i]->type});
    }
    return fields;
}

void RowTypes::remember_fields(const ProjectItem& target) {
    if (target.expr->type.oid != type_oid::kRecord) return;
    if (std::vector<RowField> fields = fields_of_row(*target.expr); !fields.empty())
        row_fields_[target.column.id] = std::move(fields);
}

}  // namespace aerolith
