#pragma once

#include "catalog/catalog.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// Caches the bound expressions of an index for each thread, because binding them costs more than inserting one row.
/// An entry is valid for one role and one committed catalog. Expressions with user-defined objects are not cached.
class BoundIndexCache {
  public:
    BoundIndexCache(const Catalog& catalog, const RelationDescriptor& table,
                    const IndexDescriptor& index, Oid role);

    /// Returns the expressions that store() has received for the same catalog, index and role, or null.
    std::shared_ptr<const IndexExpressions> find() const;
    /// Keeps a copy of `bound` if it can be cached. REQUIRES: the role may call its functions.
    void store(const IndexExpressions& bound) const;

  private:
    using Key = std::tuple<std::uint64_t, Oid, Oid>;  // catalog number, index, role
    struct Slot {
        Key key;
        std::shared_ptr<const IndexExpressions> bound;
    };
    Slot& slot() const;

    std::optional<Key> key_;  // nullopt for a descriptor that DDL is still changing
};

}  // namespace aerolith
