#pragma once

#include <unordered_map>

#include "ddl/catalog/catalog_view.h"
#include "features/support/past_tables/past_tables.h"

namespace aerolith {

/// Maps the OIDs in the descriptors of PastTables to those of the session's catalog.
///
/// An object that is recreated gets a new OID. In this cluster, any other object that still exists stands for itself.
/// Otherwise it is found by its name, so that tables can be restored one after the other. That object must belong to
/// the former owner or to a superuser: another role could inject its own function into a check constraint, or its own
/// rows into a policy. A type is never found by name; see type_lasts().
class ReferenceMap {
  public:
    ReferenceMap(const PastTables& past, CatalogView& session) : past_(past), session_(session) {}

    /// Declares that `now` takes the place of `old`.
    void add(Oid old, Oid now) { added_[old] = now; }
    /// Returns the counterpart of an object. Fails with 42704 if there is none, and with 42501 if it belongs to another
    /// role.
    Result<Oid> find(Oid old) const;
    /// Returns the attnum that a column of the relation `old` has in the relation's counterpart. Fails with 42703 if
    /// the column is gone, and otherwise like find().
    Result<std::int16_t> find_column(const RelationDescriptor& old, std::int16_t number) const;
    /// Returns `relation` with the counterparts of all its objects. Roles stay as they are. Fails like find(), and with
    /// 42804 if an expression reads a column of another relation that has changed.
    /// REQUIRES: `relation` has no partition bound and no storage IDs.
    Result<RelationDescriptor> translate(RelationDescriptor relation) const;
    /// Like translate(), for one element of a list such as RelationDescriptor::triggers.
    template <class Part>
    Result<Part> translate(std::vector<Part> RelationDescriptor::*list, Part part) const {
        RelationDescriptor holder;
        (holder.*list).push_back(std::move(part));
        holder = TRY(translate(std::move(holder)));
        return std::move((holder.*list).front());
    }

    /// Returns a copy of the past catalog in which its definitions can be printed.
    CatalogPtr printable_catalog() const;

  private:
    template <class Object>
    Result<Oid> find_by_name(const Object& object) const;
    /// Finds an index or constraint of `table` in the table's counterpart.
    template <class Part>
    Result<Oid> find_part(const RelationDescriptor& table,
                          std::vector<Part> RelationDescriptor::*list, const Part& old) const;
    Result<RelationPtr> find_relation(const RelationDescriptor& old) const;
    /// Returns the schema in which to look up the name of `old`.
    Result<const SchemaDescriptor*> schema_of(const ObjectHead& old) const;
    Status check_owner(const ObjectHead& old, const ObjectHead& found) const;
    Status check_column(ObjectUse use) const;

    const PastTables& past_;
    CatalogView& session_;
    std::unordered_map<Oid, Oid> added_;
};

}  // namespace aerolith
