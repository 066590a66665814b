#pragma once

#include <functional>
#include <string>

#include "catalog/catalog.h"

namespace aerolith {

/// One row of pg_description or pg_shdescription. `text` points into the catalog.
struct CommentRow {
    Oid object = kInvalidOid;
    Oid class_oid = kInvalidOid;  // the system catalog that contains the object
    std::int32_t column = 0;
    std::string_view text;
};

inline constexpr Oid kRelationClass = 1259, kSchemaClass = 2615, kConstraintClass = 2606,
                     kDatabaseClass = 1262, kRoleClass = 1260, kExtensionClass = 3079,
                     kLanguageClass = 2612;

/// Returns the comments on the objects of `database` or, if `shared`, on all databases and roles.
std::vector<CommentRow> comments_in(const Catalog& catalog, Oid database, bool shared);

}  // namespace aerolith
