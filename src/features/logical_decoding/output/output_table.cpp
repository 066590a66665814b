#include "features/logical_decoding/output/output_table.h"

#include "catalog/publications.h"

namespace aerolith {

OutputTable::OutputTable(const RelationDescriptor& table)
    : is_full(published_identity(table) == 'f') {
    const std::set<std::string> identity = identity_columns(table);
    has_identity = is_full || !identity.empty();
    for (std::size_t at = 0; at < table.columns.size(); ++at)
        if (const ColumnDescriptor& column = table.columns[at]; !column.dropped)
            columns.push_back({&column, at, &type_info(column.type.oid),
                               is_full || identity.contains(column.name)});
}

bool OutputTable::needs_old_row(const StreamChange& update) const {
    return is_full || std::ranges::any_of(columns, [&](const PluginColumn& column) {
               return column.is_identity &&
                      !same_image(update.old_row[column.position], update.new_row[column.position]);
           });
}

std::string output_schema_name(const ObjectHead& object, const Catalog& catalog) {
    const SchemaDescriptor* schema = catalog.schema(object.schema);
    return schema ? schema->name : std::to_string(object.schema);
}

bool is_output_number(Oid type) {
    return type == type_oid::kInt2 || type == type_oid::kInt4 || type == type_oid::kInt8 ||
           type == type_oid::kOid || type == type_oid::kFloat4 || type == type_oid::kFloat8 ||
           type == type_oid::kNumeric;
}

}  // namespace aerolith
