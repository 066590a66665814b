#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the OID of a built-in or user-defined language, or kInvalidOid if it does not exist.
Oid language_oid(std::string_view name, const Catalog& catalog);
/// Returns the name of a built-in or user-defined language, or an empty string if it does not exist.
std::string language_name(Oid language, const Catalog& catalog);

}  // namespace aerolith
