#include "ddl/alter_table/table_alteration.h"

namespace aerolith {
namespace {

Status check_identifies_rows(const IndexDescriptor& index, const RelationDescriptor& table) {
    const auto unusable = [&](std::string_view kind,
                              SqlState state = SqlState::kFeatureNotSupported) {
        return error(state, "cannot use {} index \"{}\" as replica identity", kind, index.name);
    };
    const ConstraintDescriptor* constraint = table.constraint_of(index);
    const bool is_temporal = constraint && constraint->has_period;
    if (!is_temporal && (table.excludes(index) || (!index.unique && !index.constraint)))
        return unusable("non-unique", SqlState::kWrongObjectType);
    if (is_temporal ? constraint->deferrable : !index.unique) return unusable("non-immediate");
    if (std::ranges::count(index.columns, 0, &IndexColumn::number) > 0)
        return unusable("expression");
    if (index.predicate) return unusable("partial");
    for (const IndexColumn& key : index.columns)
        if (const ColumnDescriptor& column = table.column(key.number);
            !column.not_null && !table.not_null_constraint(key.number))
            return error(
                SqlState::kWrongObjectType,
                "index \"{}\" cannot be used as replica identity because column \"{}\" is nullable",
                index.name, column.name);
    return {};
}

}  // namespace

Status TableAlteration::set_replica_identity(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    changed.replica_identity = command.name2 == "default" ? '\0' : command.name2.front();
    changed.identity_index = kInvalidOid;
    if (command.name2 != "index") return save(changed);
    const Catalog::IndexLocation place =
        context_.catalog().find_index(changed.schema, command.name);
    if (!place.index)
        return error(SqlState::kUndefinedObject, "index \"{}\" for table \"{}\" does not exist",
                     command.name, changed.name);
    if (place.table->oid != changed.oid)
        return error(SqlState::kWrongObjectType, "\"{}\" is not an index for table \"{}\"",
                     command.name, changed.name);
    TRY(check_identifies_rows(*place.index, changed));
    changed.identity_index = place.index->oid;
    return save(changed);
}

}  // namespace aerolith
