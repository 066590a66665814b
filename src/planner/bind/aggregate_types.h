#pragma once

#include <span>

#include "catalog/catalog.h"

namespace aerolith {

/// What a function of an aggregate gives when it is called with values of these types as they are,
/// some of which may be polymorphic themselves; invalid: it cannot be.
Oid result_for_arguments(const Signature& function, std::span<const Oid> arguments,
                         const Catalog& catalog);

}  // namespace aerolith
