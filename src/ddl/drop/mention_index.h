#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Finds the descriptors that may refer to an OID, so that the search for the dependents of many objects reads the
/// catalog once. The results are supersets: all descriptors qualify for a built-in OID. They are in the catalog's order.
/// A descriptor member through which DropPlan finds a dependent must be added to the constructor.
class MentionIndex {
  public:
    explicit MentionIndex(const Catalog& catalog);

    /// Returns the relations that may refer to one of the two OIDs, or have one of them. Ignores kInvalidOid.
    std::vector<RelationPtr> relations(Oid one, Oid other = kInvalidOid) const;
    /// Like relations(), but returns the OIDs of the objects that Catalog::for_each_object() visits.
    std::vector<Oid> objects(Oid one, Oid other = kInvalidOid) const;

  private:
    /// Pairs of a mentioned OID and the position of a descriptor, in ascending order.
    using Mentions = std::vector<std::pair<Oid, std::size_t>>;

    std::vector<RelationPtr> relations_;
    std::vector<Oid> objects_;
    Mentions by_relations_, by_objects_;
};

}  // namespace aerolith
