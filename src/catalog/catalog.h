#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/definition_costs.h"
#include "catalog/descriptors.h"
#include "catalog/object_kinds.h"
#include "catalog/statistics.h"

namespace aerolith {

struct Encoding;

/// Fixed OIDs that exist in every database. Objects that PostgreSQL also has use its OIDs.
inline constexpr Oid kBootstrapRole = 10;
inline constexpr Oid kPgCatalogSchema = 11;
inline constexpr Oid kPublicSchema = 2200;
inline constexpr Oid kInformationSchema = 13000;
inline constexpr Oid kAerolithSchema = 13001;
inline constexpr Oid kTemplate1Database = 1;
inline constexpr Oid kTemplate0Database = 4;
inline constexpr Oid kPostgresDatabase = 5;

/// A process-wide unique ID. A copy gets a new ID, so it distinguishes objects that occupy the same address at
/// different times.
class InstanceId {
  public:
    InstanceId();
    InstanceId(const InstanceId&) : InstanceId() {}
    InstanceId& operator=(const InstanceId&) { return *this; }
    std::uint64_t value() const { return value_; }

  private:
    std::uint64_t value_;
};

/// Calls `visit(table)` for each ObjectTable of `tables`.
void for_each_table(auto& tables, auto&& visit) {
    std::apply([&](auto&... table) { (visit(table), ...); }, tables);
}

/// A snapshot of the catalog of one database, including the cluster-wide databases and roles. Immutable once published:
/// a change creates a copy that shares the unchanged descriptors. Lookups return null if the object does not exist.
class Catalog {
  public:
    const DatabaseDescriptor* find_database(std::string_view name) const;
    const SchemaDescriptor* find_schema(std::string_view name) const;
    const SchemaDescriptor* schema(Oid oid) const;
    const RoleDescriptor* find_role(std::string_view name) const;
    const RoleDescriptor* role(Oid oid) const;
    /// Returns the table, view or sequence, or null if it does not exist. Use find_index() for indexes.
    RelationPtr find_relation(Oid schema, std::string_view name) const;
    RelationPtr relation(Oid oid) const;
    /// An index and its table. Both are null if the index does not exist.
    struct IndexLocation {
        RelationPtr table;
        const IndexDescriptor* index = nullptr;
    };
    IndexLocation find_index(Oid schema, std::string_view name) const;
    IndexLocation index(Oid oid) const;
    /// Returns the index with this OID and its table. Unlike index(), also finds the indexes of system tables and
    /// TOAST tables, which exist only to be listed in the system catalogs. The result's `table` keeps the index alive.
    IndexLocation listed_index(Oid oid) const;
    /// Returns the table that has the index, TOAST table or TOAST index with this OID.
    RelationPtr table_of_part(Oid oid) const;
    /// Returns the statistics collected by ANALYZE, or null if there are none. May read them from storage.
    TableStatisticsPtr statistics(Oid table) const;
    /// Returns the totals of statistics(), without reading from storage.
    const StatisticsTotals* statistics_totals(Oid table) const;
    /// Returns the direct inheritance children or partitions of `table`, in OID order.
    std::span<const Oid> children(Oid table) const;
    /// Returns the tables with a foreign key to `table`, in OID order.
    std::span<const Oid> referencing(Oid table) const;

    /// Returns all objects of one kind, indexed by OID and by schema and name.
    template <class Object>
    const ObjectTable<Object>& objects() const {
        return std::get<ObjectTable<Object>>(objects_);
    }
    const ObjectTable<Routine>& routines() const { return objects<Routine>(); }
    const ObjectTable<TypeDescriptor>& types() const { return objects<TypeDescriptor>(); }
    const ObjectTable<UserOperator>& operators() const { return objects<UserOperator>(); }
    /// Calls `visit(descriptor)` for every function, type, operator, cast and other object of a kind listed in
    /// ObjectTables. Relations, schemas and roles are not visited.
    void for_each_object(auto&& visit) const {
        for_each_table(objects_, [&](const auto& table) {
            for (const auto& [oid, object] : table) visit(descriptor_of(*object));
        });
    }
    /// Calls `visit(descriptor)` for the function, type or other object of a kind listed in ObjectTables that has this
    /// OID, if there is one.
    void with_object(Oid oid, auto&& visit) const {
        for_each_table(objects_, [&](const auto& table) {
            if (const auto object = table.find(oid)) visit(descriptor_of(*object));
        });
    }
    /// Returns the OID of the system catalog (such as pg_proc) that lists the object, or kInvalidOid if ObjectTables
    /// has no such object.
    Oid catalog_of(Oid object) const;
    /// Returns the built-in or user-defined function, or null if it does not exist.
    const ScalarFunction* function(Oid oid) const;
    /// Returns the built-in or user-defined cast, or null if there is none.
    const CastSpec* cast(Oid source, Oid target) const;
    /// Returns the default collation of the catalog's database, or null if it compares bytes and uses Unicode's simple
    /// case mappings.
    const Collation* default_collation() const;
    /// Returns the encoding of the database.
    const Encoding& encoding() const;
    /// Returns the relation whose row type is `row_type`, or null if there is none.
    RelationPtr relation_of_type(Oid row_type) const;

    const CopyOnWriteMap<Oid, DatabasePtr>& databases() const { return databases_; }
    const CopyOnWriteMap<Oid, SchemaPtr>& schemas() const { return schemas_; }
    const CopyOnWriteMap<Oid, RolePtr>& roles() const { return roles_; }
    const CopyOnWriteMap<Oid, RelationPtr>& relations() const { return relations_; }
    /// Returns the relations for which is_maintained_view() holds.
    const CopyOnWriteMap<Oid, RelationPtr>& incremental_views() const { return incremental_views_; }

    /// The mutators below may be called only before the catalog is published, that is, shared with readers.
    void add(DatabasePtr database);
    void add(SchemaPtr schema);
    void add(RolePtr role);
    void add(RelationPtr relation);
    template <ObjectDescriptor Descriptor>
    void add(Descriptor descriptor) {
        for_each_kind([&]<class Table>(Table& table) {
            if constexpr (std::is_same_v<typename Table::Descriptor, Descriptor>)
                table.add(std::move(descriptor));
        });
    }
    /// Calls `visit(table)` with the ObjectTable of each kind of object (functions, types, operators and so on).
    void for_each_kind(auto&& visit) { for_each_table(objects_, visit); }
    void remove_database(Oid oid);
    void remove_schema(Oid oid);
    void remove_role(Oid oid);
    void remove_relation(Oid oid);
    void set_statistics(Oid table, StoredStatisticsPtr statistics) {
        statistics_.set(table, std::move(statistics));
    }
    void remove_statistics(Oid table) { statistics_.erase(table); }
    void set_database(Oid database) { database_ = database; }
    void set_version(std::uint64_t version) { version_ = version; }
    /// Returns the catalog version, which plans record. 0 means that the catalog is private to one transaction.
    std::uint64_t version() const { return version_; }
    /// Returns an ID that no other Catalog object in this process has.
    std::uint64_t number() const { return number_.value(); }
    void set_read_at(std::uint64_t timestamp) { read_at_ = timestamp; }
    /// Returns the timestamp (storage/timestamp.h) up to which committed changes are included.
    std::uint64_t read_at() const { return read_at_; }

    DefinitionCosts costs;  ///< of the objects that were loaded from catalog rows

  private:
    CopyOnWriteMap<Oid, DatabasePtr> databases_;
    CopyOnWriteMap<Oid, SchemaPtr> schemas_;
    CopyOnWriteMap<Oid, RolePtr> roles_;
    CopyOnWriteMap<Oid, RelationPtr> relations_, incremental_views_;
    CopyOnWriteMap<std::pair<Oid, std::string>, Oid> relation_names_;
    CopyOnWriteMap<Oid, Oid> index_tables_;  // also has the TOAST relations
    CopyOnWriteMap<std::pair<Oid, std::string>, Oid> index_names_;
    CopyOnWriteMap<Oid, Oid> row_types_;
    CopyOnWriteMap<Oid, std::vector<Oid>> children_, referencing_;
    ObjectTables objects_;
    CopyOnWriteMap<Oid, StoredStatisticsPtr> statistics_;
    InstanceId number_;
    Oid database_ = kInvalidOid;
    std::uint64_t version_ = 0;
    std::uint64_t read_at_ = 0;
};

using CatalogPtr = std::shared_ptr<const Catalog>;

}  // namespace aerolith
