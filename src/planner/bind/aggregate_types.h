#pragma once

#include <span>

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the result type of an aggregate's support function (such as its transition or final function) when called
/// with `arguments`, which may be polymorphic types. Returns kInvalidOid if the function cannot accept these types
/// without a run-time conversion.
Oid result_for_arguments(const Signature& function, std::span<const Oid> arguments,
                         const Catalog& catalog);

}  // namespace aerolith
