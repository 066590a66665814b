#pragma once

#include "catalog/cast_descriptor.h"

namespace aerolith {

/// A transform between a type and a language. It has no schema and no owner; its name is cast_name(type, language).
/// As in PostgreSQL, SQL and PL/pgSQL never call its functions.
struct TransformDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'X';
    static constexpr Oid kCatalog = 3576;  // pg_transform

    Oid type = kInvalidOid, language = kInvalidOid;
    Oid from_sql = kInvalidOid, to_sql = kInvalidOid;  ///< one of these functions may be absent

    std::vector<Oid> needs() const { return {type, language, from_sql, to_sql}; }
    void visit_oids(auto&& visit) {
        visit(type, language, from_sql, to_sql);
        name = cast_name(type, language);
    }
    void map_fields(auto& mapper) {
        STORED_FIELD(type), STORED_FIELD(language), STORED_FIELD(from_sql), STORED_FIELD(to_sql);
    }
};

}  // namespace aerolith
