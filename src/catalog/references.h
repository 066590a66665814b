#pragma once

#include <set>

#include "catalog/catalog.h"

namespace aerolith {

/// The objects that the definition of a relation, function, type or other object refers to.
struct References {
    /// Its schema and the types of its columns, parameters and values. They must exist.
    std::set<Oid> required;
    /// Its parents, referenced tables and functions, and the objects that its stored trees use. These may also be
    /// built-in objects, or parts of objects such as indexes and constraints.
    std::set<Oid> others;

    bool contains(Oid object) const { return required.contains(object) || others.contains(object); }
};

/// Returns the references of `object`; both sets are empty if it does not exist.
References references_of(Oid object, const Catalog& catalog);

/// Returns the OID of the descriptor that defines `object`: the object itself, the element of an array type, or the
/// relation of a row type. Returns kInvalidOid if the catalog has none.
Oid descriptor_for(Oid object, const Catalog& catalog);

}  // namespace aerolith
