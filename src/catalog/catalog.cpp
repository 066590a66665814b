#include "catalog/catalog.h"

#include <atomic>

#include "catalog/aerolith_schema.h"
#include "catalog/incremental_view.h"
#include "catalog/toast_tables.h"
#include "catalog/virtual_table.h"
#include "functions/registry.h"
#include "types/text/encoding.h"

namespace aerolith {
namespace {

template <class Map>
auto find_by_name(const Map& map, std::string_view name) -> decltype(map.begin()->second.get()) {
    for (const auto& [oid, descriptor] : map) {
        if (descriptor->name == name) return descriptor.get();
    }
    return nullptr;
}

template <class Map>
auto find_by_oid(const Map& map, Oid oid) -> decltype(map.begin()->second.get()) {
    auto found = map.find(oid);
    return found == map.end() ? nullptr : found->second.get();
}

}  // namespace

InstanceId::InstanceId() {
    static std::atomic<std::uint64_t> last{0};
    value_ = ++last;
}

const DatabaseDescriptor* Catalog::find_database(std::string_view name) const {
    return find_by_name(databases_, name);
}
const SchemaDescriptor* Catalog::find_schema(std::string_view name) const {
    return find_by_name(schemas_, stored_schema_name(name));
}
const SchemaDescriptor* Catalog::schema(Oid oid) const {
    return find_by_oid(schemas_, oid);
}
const RoleDescriptor* Catalog::find_role(std::string_view name) const {
    return find_by_name(roles_, name);
}
const RoleDescriptor* Catalog::role(Oid oid) const {
    return find_by_oid(roles_, oid);
}

RelationPtr Catalog::find_relation(Oid schema, std::string_view name) const {
    auto found = relation_names_.find(std::pair(schema, std::string(name)));
    return found == relation_names_.end() ? nullptr : relation(found->second);
}

RelationPtr Catalog::relation(Oid oid) const {
    auto found = relations_.find(oid);
    return found == relations_.end() ? nullptr : found->second;
}

const Encoding& Catalog::encoding() const {
    const auto found = databases_.find(database_);
    if (found == databases_.end() || !found->second->locale) return *find_encoding(Encoding::kUtf8);
    return *find_encoding(found->second->locale->encoding);
}

const Collation* Catalog::default_collation() const {
    const auto found = databases_.find(database_);
    if (found == databases_.end() || !found->second->locale) return nullptr;
    return find_collation(found->second->locale->collation);
}

RelationPtr Catalog::relation_of_type(Oid row_type) const {
    auto found = row_types_.find(row_type);
    return found == row_types_.end() ? nullptr : relation(found->second);
}

Oid Catalog::catalog_of(Oid object) const {
    Oid found = kInvalidOid;
    with_object(object, [&](const auto& descriptor) { found = descriptor.kCatalog; });
    return found;
}

const ScalarFunction* Catalog::function(Oid oid) const {
    const RoutinePtr routine = routines().find(oid);
    return routine ? &routine->scalar : Registry::instance().scalar(oid);
}

const CastSpec* Catalog::cast(Oid source, Oid target) const {
    const CastSpec* built_in = Registry::instance().find_cast(source, target);
    if (built_in || objects<CastDescriptor>().empty()) return built_in;
    const auto own = objects<CastDescriptor>().find(kInvalidOid, cast_name(source, target));
    return own ? &own->spec : nullptr;
}

Catalog::IndexLocation Catalog::find_index(Oid schema, std::string_view name) const {
    auto found = index_names_.find(std::pair(schema, std::string(name)));
    return found == index_names_.end() ? IndexLocation{} : index(found->second);
}

RelationPtr Catalog::table_of_part(Oid oid) const {
    auto found = index_tables_.find(oid);
    return found == index_tables_.end() ? nullptr : relation(found->second);
}

Catalog::IndexLocation Catalog::index(Oid oid) const {
    RelationPtr table = table_of_part(oid);
    const IndexDescriptor* found = table ? table->find_index(oid) : nullptr;
    return found ? IndexLocation{std::move(table), found} : IndexLocation{};
}

Catalog::IndexLocation Catalog::listed_index(Oid oid) const {
    if (const ToastRelation toast = find_toast(oid, *this); toast.is_index) {
        const RelationPtr table = toast.table();
        return {table, &table->indexes.front()};
    }
    return (oid < kFirstUserOid ? VirtualTables::keys() : *this).index(oid);
}

TableStatisticsPtr Catalog::statistics(Oid table) const {
    auto found = statistics_.find(table);
    return found == statistics_.end() ? nullptr : found->second->get();
}

const StatisticsTotals* Catalog::statistics_totals(Oid table) const {
    auto found = statistics_.find(table);
    return found == statistics_.end() ? nullptr : &found->second->totals;
}

void Catalog::add(DatabasePtr database) {
    const Oid oid = database->oid;
    databases_.set(oid, std::move(database));
}
void Catalog::add(SchemaPtr schema) {
    const Oid oid = schema->oid;
    schemas_.set(oid, std::move(schema));
}
void Catalog::add(RolePtr role) {
    const Oid oid = role->oid;
    roles_.set(oid, std::move(role));
}

/// For each table, the OIDs of related tables in ascending order.
using TableLinks = CopyOnWriteMap<Oid, std::vector<Oid>>;

static std::span<const Oid> linked_tables(const TableLinks& links, Oid table) {
    const auto found = links.find(table);
    return found == links.end() ? std::span<const Oid>() : found->second;
}

static void set_link(TableLinks& links, Oid table, Oid other, bool exists) {
    std::vector<Oid> all;
    std::ranges::remove_copy(linked_tables(links, table), std::back_inserter(all), other);
    if (exists) all.insert(std::ranges::upper_bound(all, other), other);
    if (all.empty())
        links.erase(table);
    else
        links.set(table, std::move(all));
}

std::span<const Oid> Catalog::children(Oid table) const {
    return linked_tables(children_, table);
}

std::span<const Oid> Catalog::referencing(Oid table) const {
    return linked_tables(referencing_, table);
}

void Catalog::add(RelationPtr relation) {
    remove_relation(relation->oid);
    const Oid oid = relation->oid;
    relation_names_.set({relation->schema, relation->name}, oid);
    if (relation->row_type != kInvalidOid) row_types_.set(relation->row_type, oid);
    for (const IndexDescriptor& index : relation->indexes) {
        index_tables_.set(index.oid, oid);
        index_names_.set({relation->schema, index.name}, index.oid);
    }
    if (relation->overflow != 0)
        for (const Oid toast : {relation->overflow, relation->storage})
            index_tables_.set(toast, oid);
    for (Oid parent : relation->parents) set_link(children_, parent, oid, true);
    for (const ConstraintDescriptor& key : relation->constraints)
        if (key.kind == 'f') set_link(referencing_, key.referenced_table, oid, true);
    if (is_maintained_view(*relation)) incremental_views_.set(oid, relation);
    relations_.set(oid, std::move(relation));
}

void Catalog::remove_database(Oid oid) {
    databases_.erase(oid);
}
void Catalog::remove_schema(Oid oid) {
    schemas_.erase(oid);
}
void Catalog::remove_role(Oid oid) {
    roles_.erase(oid);
}

void Catalog::remove_relation(Oid oid) {
    auto found = relations_.find(oid);
    if (found == relations_.end()) return;
    const RelationDescriptor& old = *found->second;
    relation_names_.erase({old.schema, old.name});
    row_types_.erase(old.row_type);
    for (const IndexDescriptor& index : old.indexes) {
        index_tables_.erase(index.oid);
        index_names_.erase({old.schema, index.name});
    }
    if (old.overflow != 0)
        for (const Oid toast : {old.overflow, old.storage}) index_tables_.erase(toast);
    for (Oid parent : old.parents) set_link(children_, parent, oid, false);
    for (const ConstraintDescriptor& key : old.constraints)
        if (key.kind == 'f') set_link(referencing_, key.referenced_table, oid, false);
    if (is_maintained_view(old)) incremental_views_.erase(oid);
    relations_.erase(oid);
}

}  // namespace aerolith
