#pragma once

#include <set>

#include "catalog/catalog.h"

namespace aerolith {

/// The objects that the definition of a relation, function, type or other object refers to.
struct References {
    /// The object's schema and the types and collations of its columns, parameters and values. They must exist.
    std::set<Oid> required;
    /// The object's parent tables, the tables and functions that it references, and whatever its stored expressions
    /// use. May include built-in objects, and sub-objects such as indexes and constraints.
    std::set<Oid> others;
    /// The subset of `others` that stored expressions use. These can hold values of a row type.
    std::set<Oid> in_trees;

    bool contains(Oid object) const { return required.contains(object) || others.contains(object); }
    /// Returns whether the reference to `object` is missing from `earlier`, or is in an expression for the first time.
    bool adds(Oid object, const References& earlier) const {
        return !earlier.contains(object) ||
               (in_trees.contains(object) && !earlier.in_trees.contains(object));
    }
};

/// Returns the objects that the definition of `object` refers to. All sets are empty if `object` does not exist.
References references_of(Oid object, const Catalog& catalog);

/// Returns the OID of the descriptor that defines `object`: the object itself, the element of an array type, or the
/// relation of a row type. Returns kInvalidOid if the catalog has none.
Oid descriptor_for(Oid object, const Catalog& catalog);

}  // namespace aerolith
