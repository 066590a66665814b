#include "ddl/indexes/drop_index.h"

#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/indexes/index_build.h"
#include "ddl/names.h"
#include "ddl/tables/referencing.h"

namespace aerolith {
namespace {

/// The result has no index if it does not exist and IF EXISTS was specified.
Result<Catalog::IndexLocation> find_dropped(const ast::RelationName& name, bool if_exists,
                                            StatementContext& context) {
    Catalog::IndexLocation place = TRY(find_index(name, context, true));
    if (place.index) return place;
    if (RelationPtr other = TRY(find_relation(name, context, true)))
        return error(SqlState::kWrongObjectType, "\"{}\" is not an index", name.name)
            .hint(fmt::format("Use DROP {} to remove a {}.", relation_kind_command(other->kind),
                              relation_kind_name(other->kind)));
    if (!name.schema.empty() && !find_qualifier(name.schema, context))
        TRY(context.skip_or_fail(if_exists, undefined_schema(name.schema)));
    else if (if_exists)
        skip_notice("index", name.name, context);
    else
        return undefined_object("index", display_name(name));
    return place;
}

Status check_free(const Catalog::IndexLocation& place, const Catalog& catalog) {
    const std::string& name = place.index->name;
    if (const IndexDescriptor* parent = catalog.index(place.index->parent).index)
        return required_by("index " + name, "index " + parent->name);
    if (place.index->constraint == kInvalidOid) return {};
    return required_by("index " + name,
                       fmt::format("constraint {} on table {}", name, place.table->name));
}

/// Finds and locks the index to drop. The result is empty if it is missing and IF EXISTS was specified.
Result<Catalog::IndexLocation> lock_dropped(const ast::RelationName& name, bool if_exists,
                                            RelationLockMode mode, StatementContext& context) {
    Catalog::IndexLocation place = TRY(find_dropped(name, if_exists, context));
    if (!place.index) return place;
    TRY(require_owner(place, context));
    TRY(context.lock_latest(place.table->oid, mode));
    place = context.catalog().index(place.index->oid);  // it may have been dropped meanwhile
    if (!place.index) return undefined_object("index", display_name(name));
    TRY(check_free(place, context.catalog()));
    return place;
}

Status remove(const Catalog::IndexLocation& place, StatementContext& context) {
    RelationDescriptor changed = *place.table;
    const Oid oid = place.index->oid;
    context.transaction().drop_index_on_commit(place.index->storage);
    TRY(context.store().release_name(ObjectClass::kRelation, changed.schema, place.index->name));
    std::erase_if(changed.indexes, [&](const IndexDescriptor& index) { return index.oid == oid; });
    return context.save(changed);
}

Status drop(const ast::RelationName& name, bool if_exists, bool cascade,
            StatementContext& context) {
    const Catalog::IndexLocation place =
        TRY(lock_dropped(name, if_exists, RelationLockMode::kAccessExclusive, context));
    if (!place.index) return {};
    if (!is_of_another_session(*place.table, context))
        TRY(require_unused(*place.table, "DROP INDEX", context));
    TRY(drop_references_through(*place.index, *place.table, "index " + place.index->name, cascade,
                                context));
    TRY(remove(context.catalog().index(place.index->oid), context));
    return TableAlteration::propagate_to_partitions(*place.table,
                                                    RelationLockMode::kAccessExclusive, context);
}

/// Drops an index in two phases: first statements stop reading it, then they stop maintaining it.
Status drop_concurrently(const ast::RelationName& name, bool if_exists, StatementContext& context) {
    constexpr auto kMode = RelationLockMode::kShareUpdateExclusive;
    Catalog::IndexLocation place = TRY(lock_dropped(name, if_exists, kMode, context));
    if (!place.index) return {};
    if (place.table->temporary) return drop(name, if_exists, false, context);
    if (place.table->partition_key)
        return error(SqlState::kFeatureNotSupported,
                     "cannot drop partitioned index \"{}\" concurrently", place.index->name);
    TRY(drop_references_through(*place.index, *place.table, "index " + place.index->name, false,
                                context));
    TRY(set_valid(place, false, context));
    const Oid index = place.index->oid;
    TRY(context.next_transaction());
    return drop_unread_indexes(place.table->oid, {index}, context);
}

}  // namespace

Status drop_unread_indexes(Oid table, const std::vector<Oid>& indexes, StatementContext& context) {
    TRY(context.transaction().lock_relation(table, RelationLockMode::kAccessExclusive,
                                            WaitPolicy::kOutwait));
    TRY(context.lock_latest(table, RelationLockMode::kShareUpdateExclusive));
    std::vector<IndexId> storages;
    for (Oid oid : indexes) {
        const Catalog::IndexLocation place = context.catalog().index(oid);
        if (!place.index) continue;
        storages.push_back(place.index->storage);
        TRY(remove(place, context));
    }
    TRY(context.next_transaction());
    TRY(context.transaction().lock_relation(table, RelationLockMode::kShare, WaitPolicy::kOutwait));
    // Remove the entries written by transactions that had not yet seen the drop.
    for (IndexId storage : storages) context.transaction().drop_index_on_commit(storage);
    return {};
}

Status drop_indexes(const ast::DropStatement& statement, StatementContext& context) {
    if (!statement.concurrently) {
        for (const ast::ObjectReference& object : statement.objects)
            TRY(drop(relation_name(object.name), statement.if_exists,
                     statement.behavior == ast::DropBehavior::kCascade, context));
        return {};
    }
    TRY(outside_block("DROP INDEX CONCURRENTLY", context));
    if (statement.objects.size() != 1)
        return Error(SqlState::kFeatureNotSupported,
                     "DROP INDEX CONCURRENTLY does not support dropping multiple objects");
    if (statement.behavior == ast::DropBehavior::kCascade)
        return Error(SqlState::kFeatureNotSupported,
                     "DROP INDEX CONCURRENTLY does not support CASCADE");
    return drop_concurrently(relation_name(statement.objects[0].name), statement.if_exists,
                             context);
}

}  // namespace aerolith
