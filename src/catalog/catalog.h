#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/descriptors.h"
#include "catalog/object_kinds.h"
#include "catalog/statistics.h"

namespace aerolith {

/// OIDs every database has (PostgreSQL's).
inline constexpr Oid kBootstrapRole = 10;
inline constexpr Oid kPgCatalogSchema = 11;
inline constexpr Oid kPublicSchema = 2200;
inline constexpr Oid kInformationSchema = 13000;
inline constexpr Oid kAerolithSchema = 13001;
inline constexpr Oid kTemplate1Database = 1;
inline constexpr Oid kTemplate0Database = 4;
inline constexpr Oid kPostgresDatabase = 5;

/// Tells apart what two objects were at the same place in memory: a copy is another one.
class ObjectNumber {
  public:
    ObjectNumber();
    ObjectNumber(const ObjectNumber&) : ObjectNumber() {}
    ObjectNumber& operator=(const ObjectNumber&) { return *this; }
    std::uint64_t value() const { return value_; }

  private:
    std::uint64_t value_;
};

/// The catalog of one database, with the shared databases and roles, as of one moment. Immutable; a
/// change makes a copy that shares the descriptors.
class Catalog {
  public:
    const DatabaseDescriptor* find_database(std::string_view name) const;
    const SchemaDescriptor* find_schema(std::string_view name) const;
    const SchemaDescriptor* schema(Oid oid) const;
    const RoleDescriptor* find_role(std::string_view name) const;
    const RoleDescriptor* role(Oid oid) const;
    /// A table, view or sequence; null: none. Indexes have their own look-up.
    RelationPtr find_relation(Oid schema, std::string_view name) const;
    RelationPtr relation(Oid oid) const;
    struct IndexPlace {
        RelationPtr table;
        const IndexDescriptor* index = nullptr;
    };
    IndexPlace find_index(Oid schema, std::string_view name) const;
    IndexPlace index(Oid oid) const;
    /// The same with the keys of system tables, which can only be looked at.
    IndexPlace listed_index(Oid oid) const;
    TableStatisticsPtr statistics(Oid table) const;
    /// The tables that name it as a parent, the oldest first.
    std::span<const Oid> children(Oid table) const;

    /// By OID, and by schema and name.
    template <class Object>
    const ObjectTable<Object>& objects() const {
        return std::get<ObjectTable<Object>>(objects_);
    }
    const ObjectTable<Routine>& routines() const { return objects<Routine>(); }
    const ObjectTable<TypeDescriptor>& types() const { return objects<TypeDescriptor>(); }
    const ObjectTable<OwnOperator>& operators() const { return objects<OwnOperator>(); }
    const ObjectTable<CastDescriptor>& casts() const { return objects<CastDescriptor>(); }
    /// Calls `visit(descriptor)` for the objects of all kinds of ObjectTables.
    void for_each_object(auto&& visit) const {
        for_each_table(objects_, [&](const auto& table) {
            for (const auto& [oid, object] : table) visit(descriptor_of(*object));
        });
    }
    /// The same for one of them, if it is there.
    void with_object(Oid oid, auto&& visit) const {
        for_each_table(objects_, [&](const auto& table) {
            if (const auto object = table.find(oid)) visit(descriptor_of(*object));
        });
    }
    /// The system table that shows such an object; invalid: there is none with this OID.
    Oid catalog_of(Oid object) const;
    /// Built in, or made by somebody; null: none.
    const ScalarFunction* function(Oid oid) const;
    const CastSpec* cast(Oid source, Oid target) const;
    /// The relation whose rows have this type; null: none.
    RelationPtr relation_of_type(Oid row_type) const;

    const std::map<Oid, DatabasePtr>& databases() const { return databases_; }
    const std::map<Oid, SchemaPtr>& schemas() const { return schemas_; }
    const std::map<Oid, RolePtr>& roles() const { return roles_; }
    const SharedMap<Oid, RelationPtr>& relations() const { return relations_; }

    /// Building: only before the catalog is published.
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
    /// Calls `visit` for each ObjectTable.
    void for_each_kind(auto&& visit) { for_each_table(objects_, visit); }
    void remove_database(Oid oid);
    void remove_schema(Oid oid);
    void remove_role(Oid oid);
    void remove_relation(Oid oid);
    void set_statistics(Oid table, TableStatisticsPtr statistics) {
        statistics_.set(table, std::move(statistics));
    }
    void remove_statistics(Oid table) { statistics_.erase(table); }
    void set_version(std::uint64_t version) { version_ = version; }
    /// Plans name the version they were made for; 0: of one transaction only.
    std::uint64_t version() const { return version_; }
    /// Of no other catalog in this process.
    std::uint64_t number() const { return number_.value(); }
    void set_read_at(std::uint64_t timestamp) { read_at_ = timestamp; }
    /// What was committed up to this timestamp (storage/timestamp.h) is in it.
    std::uint64_t read_at() const { return read_at_; }

  private:
    static void for_each_table(auto& tables, auto&& visit) {
        std::apply([&](auto&... table) { (visit(table), ...); }, tables);
    }

    std::map<Oid, DatabasePtr> databases_;
    std::map<Oid, SchemaPtr> schemas_;
    std::map<Oid, RolePtr> roles_;
    SharedMap<Oid, RelationPtr> relations_;
    SharedMap<std::pair<Oid, std::string>, Oid> relation_names_;
    SharedMap<Oid, Oid> index_tables_;
    SharedMap<std::pair<Oid, std::string>, Oid> index_names_;
    SharedMap<Oid, Oid> row_types_;
    SharedMap<Oid, std::vector<Oid>> children_;
    ObjectTables objects_;
    SharedMap<Oid, TableStatisticsPtr> statistics_;
    ObjectNumber number_;
    std::uint64_t version_ = 0;
    std::uint64_t read_at_ = 0;
};

using CatalogPtr = std::shared_ptr<const Catalog>;

}  // namespace aerolith
