#pragma once

#include <cstdint>
#include <map>

#include "catalog/copy_on_write_map.h"
#include "common/oid.h"

namespace aerolith {

/// The memory that one object takes in a catalog, and the role that owns it.
struct DefinitionCost {
    Oid owner = kInvalidOid;
    std::int64_t bytes = 0;
    const void* object = nullptr;  ///< its address, once it is in a catalog
};

/// The costs of the objects of a catalog. An object is identified by its OID and the class byte of its key
/// (ddl/catalog/catalog_store.h). Its scope is its database, or kInvalidOid for a shared object. Cheap to copy.
class DefinitionCosts {
  public:
    /// Returns the cost of an object, which is 0 if it does not exist.
    DefinitionCost of(char object_class, Oid oid) const;
    /// Returns the sums for the objects in `scope`.
    std::map<Oid, std::int64_t> by_owner(Oid scope) const;
    /// Records the cost of an object. A cost of 0 removes the record.
    void set(Oid scope, char object_class, Oid oid, DefinitionCost cost);

  private:
    CopyOnWriteMap<std::pair<char, Oid>, DefinitionCost> costs_;
    CopyOnWriteMap<std::pair<Oid, Oid>, std::int64_t> bytes_;  // by scope and owner
};

}  // namespace aerolith
