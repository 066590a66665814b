#include "catalog/publications.h"

namespace aerolith {
namespace {

bool includes_directly(const PublicationDescriptor& publication, const RelationDescriptor& table,
                       const Catalog& catalog) {
    return publication.all_tables || find_publication_table(publication.oid, table.oid, catalog) ||
           catalog.objects<PublicationSchemaDescriptor>().find(
               kInvalidOid, publication_member_name(publication.oid, table.schema));
}

/// Returns why the entry's row filter or column list does not fit the replica identity of `table`, or an empty string.
std::string_view identity_conflict(const PublicationTableDescriptor& entry,
                                   const RelationDescriptor& table, const Catalog& catalog) {
    const RelationPtr listed = catalog.relation(entry.table);
    const bool is_full = published_identity(table) == 'f';
    std::set<std::string> identity = identity_columns(table);
    for (const std::int16_t number : own_columns(entry.filter))
        if (!is_full && !identity.contains(listed->column(number).name))
            return "Column used in the publication WHERE expression is not part of the replica "
                   "identity.";
    for (const std::int16_t number : entry.columns) identity.erase(listed->column(number).name);
    if (entry.columns.empty() || (!is_full && identity.empty())) return {};
    return "Column list used by the publication does not cover the replica identity.";
}

/// Returns whether the replica identity has a generated column that a publication without a column list omits.
bool omits_generated_identity(const PublicationDescriptor& publication,
                              const RelationDescriptor& table) {
    const std::set<std::string> identity = identity_columns(table);
    return std::ranges::any_of(table.columns, [&](const ColumnDescriptor& column) {
        return column.generated && (column.generated == 'v' || !publication.generated_columns) &&
               (table.replica_identity == 'f' || identity.contains(column.name));
    });
}

const IndexDescriptor* identity_index_of(const RelationDescriptor& table) {
    if (table.replica_identity == 'i') return table.find_index(table.identity_index);
    return table.replica_identity ? nullptr : table.primary_key();
}

}  // namespace

bool is_publishable(const RelationDescriptor& relation) {
    return relation.kind == RelationKind::kTable && !relation.temporary && !relation.unlogged;
}

std::shared_ptr<const PublicationTableDescriptor> find_publication_table(Oid publication, Oid table,
                                                                         const Catalog& catalog) {
    return catalog.objects<PublicationTableDescriptor>().find(
        kInvalidOid, publication_member_name(publication, table));
}

const RelationDescriptor* topmost_included(const PublicationDescriptor& publication,
                                           const RelationDescriptor& table,
                                           const Catalog& catalog) {
    const RelationDescriptor* found = nullptr;
    for (const RelationDescriptor* each = &table; each;
         each = each->partition_bound ? catalog.relation(each->parents[0]).get() : nullptr)
        if (includes_directly(publication, *each, catalog)) found = each;
    return found;
}

bool is_published(const RelationDescriptor& table, const Catalog& catalog) {
    for (const auto& [oid, publication] : catalog.objects<PublicationDescriptor>())
        if (topmost_included(*publication, table, catalog)) return true;
    return false;
}

char published_identity(const RelationDescriptor& table) {
    const IndexDescriptor* index = identity_index_of(table);
    const ConstraintDescriptor* key = index ? table.constraint_of(*index) : nullptr;
    return key && key->has_period && !key->deferrable ? 'f' : table.replica_identity;
}

std::set<std::string> identity_columns(const RelationDescriptor& table) {
    const IndexDescriptor* index = identity_index_of(table);
    std::set<std::string> names;
    if (index && index->unique)
        for (const IndexColumn& key : index->columns) names.insert(table.column(key.number).name);
    return names;
}

Result<const PublicationDescriptor*> get_publication(std::string_view name,
                                                     const Catalog& catalog) {
    if (const auto publication = catalog.objects<PublicationDescriptor>().find(kInvalidOid, name))
        return publication.get();
    return error(SqlState::kUndefinedObject, "publication \"{}\" does not exist", name);
}

std::shared_ptr<const PublicationTableDescriptor> restricting_entry(Oid publication,
                                                                    const RelationDescriptor& table,
                                                                    const Catalog& catalog) {
    if (catalog.objects<PublicationSchemaDescriptor>().find(
            kInvalidOid, publication_member_name(publication, table.schema)))
        return nullptr;
    return find_publication_table(publication, table.oid, catalog);
}

std::vector<RelationPtr> published_tables(const PublicationDescriptor& publication,
                                          const Catalog& catalog) {
    std::vector<RelationPtr> tables;
    for (const auto& [oid, table] : catalog.relations()) {
        if (!is_publishable(*table)) continue;
        const RelationDescriptor* top = topmost_included(publication, *table, catalog);
        if (publication.via_root ? top == table.get() : top && !table->partition_key)
            tables.push_back(table);
    }
    return tables;
}

Status check_replica_identity(const RelationDescriptor& table, std::uint8_t event,
                              const Catalog& catalog) {
    if (!is_publishable(table) || table.partition_key) return {};
    const bool updates = event == TriggerDescriptor::kUpdate;
    const std::string_view verb = updates ? "update" : "delete from";
    bool is_published = false;
    for (const auto& [oid, publication] : catalog.objects<PublicationDescriptor>()) {
        const RelationDescriptor* top = topmost_included(*publication, table, catalog);
        if (!top || !(publication->events & event)) continue;
        is_published = true;
        const auto entry =
            find_publication_table(oid, publication->via_root ? top->oid : table.oid, catalog);
        std::string_view conflict = entry ? identity_conflict(*entry, table, catalog) : "";
        if (conflict.empty() && (!entry || entry->columns.empty()) &&
            omits_generated_identity(*publication, table))
            conflict = "Replica identity must not contain unpublished generated columns.";
        if (!conflict.empty())
            return error(SqlState::kInvalidColumnReference, "cannot {} table \"{}\"", verb,
                         table.name)
                .detail(std::string(conflict));
    }
    if (!is_published || published_identity(table) == 'f' || !identity_columns(table).empty())
        return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot {} table \"{}\" because it does not have a replica identity and publishes "
                 "{}",
                 verb, table.name, updates ? "updates" : "deletes")
        .hint(fmt::format("To enable {} the table, set REPLICA IDENTITY using ALTER TABLE.",
                          updates ? "updating" : "deleting from"));
}

}  // namespace aerolith
