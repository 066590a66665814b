#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// An object, or a part of one, as event triggers are told of it.
struct ObjectAddress {
    Oid catalog = kInvalidOid;  // the system table that has it
    Oid oid = kInvalidOid;
    std::int32_t column = 0;
    std::string type;                           // "table column"
    std::string schema;                         // empty: it has none
    std::string name;                           // empty: that does not say which it is
    std::string identity;                       // "public.t.a"
    std::vector<std::string> names, arguments;  // pg_get_object_address() takes these
    bool is_part = false;
    std::string comment;

    bool is(const ObjectAddress& other) const {
        return catalog == other.catalog && oid == other.oid && column == other.column;
    }
};

/// Of a schema, a relation or an object of catalog/object_kinds.h, then of its parts. Empty: it is not
/// there.
std::vector<ObjectAddress> addresses_of(Oid oid, const Catalog& catalog);

}  // namespace aerolith
