#pragma once

#include <set>

#include "catalog/catalog.h"

namespace aerolith {

/// What the definition of a relation, function, type or other object refers to.
struct References {
    /// Its schema and the types of its columns, parameters and values. They must exist.
    std::set<Oid> required;
    /// Parents, referenced tables, functions, and what its stored trees use. These can also be
    /// built-in objects, and parts of objects such as indexes and constraints.
    std::set<Oid> others;

    bool contains(Oid object) const { return required.contains(object) || others.contains(object); }
};

/// Returns no references if the catalog has no such object.
References references_of(Oid object, const Catalog& catalog);

/// Returns the OID of the descriptor that stands for `object`: the object itself, the element of an
/// array type, or the relation of a row type. Returns kInvalidOid if the catalog has none.
Oid descriptor_for(Oid object, const Catalog& catalog);

}  // namespace aerolith
