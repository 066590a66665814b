#include "features/support/past_tables/past_tables.h"

#include "catalog/inheritance.h"
#include "ddl/catalog/catalog_view.h"

namespace aerolith {
namespace {

bool columns_last(const std::vector<ColumnDescriptor>& old,
                  const std::vector<ColumnDescriptor>& current, const Catalog& then,
                  const Catalog& now) {
    return std::ranges::equal(old, current, [&](const auto& a, const auto& b) {
        return a.dropped == b.dropped &&
               (a.dropped || (a.type == b.type && type_lasts(a.type.oid, then, now)));
    });
}

bool definition_lasts(const TypeDescriptor& old, const TypeDescriptor& current, const Catalog& then,
                      const Catalog& now) {
    const auto is_still_there = [&](const EnumLabel& label) {
        return std::ranges::any_of(current.labels, [&](const EnumLabel& other) {
            return other.place == label.place && other.name == label.name;
        });
    };
    const auto was_there = [&](const DomainCheck& check) {
        return !check.condition || std::ranges::any_of(old.checks, [&](const DomainCheck& other) {
            return other.condition && other.condition->nodes == check.condition->nodes &&
                   other.condition->constants == check.condition->constants &&
                   other.condition->objects == check.condition->objects;
        });
    };
    return old.kind == current.kind && old.array == current.array &&
           old.implementation == current.implementation && old.base == current.base &&
           type_lasts(old.base.oid, then, now) && (old.not_null || !current.not_null) &&
           std::ranges::all_of(old.labels, is_still_there) &&
           std::ranges::all_of(current.checks, was_there) &&
           columns_last(old.attributes, current.attributes, then, now);
}

}  // namespace

// The type must keep its OID, because stored values may contain it.
bool type_lasts(Oid type, const Catalog& then, const Catalog& now) {
    if (type < kFirstUserIndex) return true;
    for (const auto& [oid, old] : then.types()) {
        if (oid != type && old->array != type) continue;
        const TypePtr current = now.types().find(oid);
        return current && definition_lasts(*old, *current, then, now);
    }
    for (const auto& [oid, old] : then.relations()) {
        if (old->row_type != type && old->row_array != type) continue;
        const RelationPtr current = now.relation(oid);
        return current && current->row_type == old->row_type &&
               current->row_array == old->row_array &&
               columns_last(old->columns, current->columns, then, now);
    }
    return false;
}

Status check_types_still_compatible(const PastTables& past, const Catalog& now) {
    for (const RelationPtr& table : past.tables) {
        for (const ColumnDescriptor& column : table->columns) {
            if (column.dropped || type_lasts(column.type.oid, *past.catalog, now)) continue;
            return error(SqlState::kDatatypeMismatch,
                         "cannot restore column \"{}\" of table \"{}\": its type has been dropped "
                         "or changed",
                         column.name, table->name)
                .hint("Use RESTORE DATABASE to restore the table together with its types.");
        }
    }
    return {};
}

Status PastTables::add(const RelationPtr& table, const ast::TableAs& asked,
                       const std::function<bool(const RelationDescriptor&)>& is_wanted) {
    const auto is_ordinary = [](const RelationDescriptor& relation) {
        return relation.kind == RelationKind::kTable && !relation.temporary;
    };
    if (!is_ordinary(*table))
        return error(SqlState::kWrongObjectType, "\"{}\" is not a table", table->name)
            .at(asked.name.location);
    if (names.contains(table->oid))
        return error(SqlState::kDuplicateTable, "table \"{}\" specified more than once",
                     table->name)
            .at(asked.name.location);
    names[table->oid] = asked.new_name.name.empty() ? table->name : asked.new_name.name;
    if (!has(table->oid)) tables.push_back(table);
    for (RelationPtr& child : descendants_of(table->oid, *catalog))
        if ((is_ordinary(*child) || (child->server && !child->temporary)) && is_wanted(*child) &&
            !has(child->oid))
            tables.push_back(std::move(child));
    return {};
}

bool PastTables::has(Oid table) const {
    return std::ranges::any_of(tables, [&](const RelationPtr& each) { return each->oid == table; });
}

std::vector<RelationPtr> PastTables::sequences() const {
    std::vector<RelationPtr> owned;
    for (const auto& [oid, relation] : catalog->relations())
        if (relation->sequence && has(relation->sequence->owner_table)) owned.push_back(relation);
    return owned;
}

const RoleDescriptor* PastTables::role_now(Oid role, const Catalog& now) const {
    if (is_of_this_cluster || role < kFirstUserIndex) return now.role(role);
    const RoleDescriptor* old = catalog->role(role);
    return old ? now.find_role(old->name) : nullptr;
}

std::vector<std::string> schemas_to_search(const ast::RelationName& name, CatalogView& session) {
    if (!name.schema.empty()) return {std::string(name.schema)};
    std::vector<std::string> schemas;
    for (const Oid oid : session.search_path())
        if (const SchemaDescriptor* schema = session.catalog().schema(oid))
            schemas.push_back(schema->name);
    return schemas;
}

}  // namespace aerolith
