#pragma once

#include <functional>

#include "catalog/catalog.h"

namespace aerolith {

/// Identifies an object or a sub-object, such as a column, in the form reported to event triggers.
struct ObjectAddress {
    Oid catalog = kInvalidOid;  // the system catalog that contains the object
    Oid oid = kInvalidOid;
    std::int32_t column = 0;
    std::string type;      // the object type, such as "table column"
    std::string schema;    // empty if the object has no schema
    std::string name;      // empty if the name alone does not identify the object
    std::string identity;  // the qualified name, such as "public.t.a"
    std::vector<std::string> names, arguments;  // arguments of pg_get_object_address()
    /// Whether this is a sub-object of another object, such as a table's index, constraint or trigger.
    bool is_part = false;
    std::string comment;
    Oid whole =
        kInvalidOid;  ///< the object that a column, constraint, trigger, policy or rule belongs to

    bool is(const ObjectAddress& other) const {
        return catalog == other.catalog && oid == other.oid && column == other.column;
    }
};

/// Returns the address of a schema, a relation or an object of catalog/object_kinds.h, followed by the addresses of its
/// sub-objects. Returns an empty list if the object does not exist.
std::vector<ObjectAddress> addresses_of(Oid oid, const Catalog& catalog);
/// Returns the addresses of the extensions that are installed in `database`.
std::vector<ObjectAddress> extension_addresses(Oid database, const Catalog& catalog);
/// Returns the first object or sub-object that `matches`, or an empty address if there is none.
ObjectAddress find_address(const Catalog& catalog, Oid database,
                           const std::function<bool(const ObjectAddress&)>& matches);
/// Returns the address that has the catalog, OID and column of `wanted`, or an empty address if there is none.
ObjectAddress complete_address(const ObjectAddress& wanted, const Catalog& catalog, Oid database);

}  // namespace aerolith
