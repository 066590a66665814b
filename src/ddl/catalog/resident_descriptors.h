#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Return the memory that a descriptor causes outside itself: its entries in the catalog's indexes, and the types that
/// it defines.
std::size_t derived_bytes(const RelationDescriptor& relation);
std::size_t derived_bytes(const TypeDescriptor& type);
std::size_t derived_bytes(const FunctionDescriptor& function);
/// Returns that memory for the descriptors of other kinds.
std::size_t derived_bytes();

/// Returns the memory that a descriptor takes in a catalog. `own_bytes` is the estimate of encode_descriptor().
template <class Descriptor>
DefinitionCost definition_cost(const Descriptor& descriptor, std::size_t own_bytes) {
    // The word lists are built from the text when a dictionary is first used.
    std::size_t bytes =
        std::is_same_v<Descriptor, DictionaryDescriptor> ? 8 * own_bytes : own_bytes;
    if constexpr (requires { derived_bytes(descriptor); })
        bytes += derived_bytes(descriptor);
    else
        bytes += derived_bytes();
    Oid owner = descriptor.oid;  // a role pays for itself
    if constexpr (requires { descriptor.owner; }) owner = descriptor.owner;
    return {owner, static_cast<std::int64_t>(bytes)};
}

/// Adds the object of a descriptor row to `catalog`, and returns its cost. `object_class` is the class byte of the
/// row's key. All catalogs of the process share one object for equal rows, whatever their database, timestamp or
/// transaction. It is charged to its owner (CatalogCharge) while it exists. If the shared object is `not_this`, a new one
/// replaces it. Fails with XX001 if the row is corrupt. Thread-safe.
Result<DefinitionCost> add_resident_descriptor(char object_class, std::string_view row,
                                               const void* not_this, Catalog& catalog);

}  // namespace aerolith
