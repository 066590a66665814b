#pragma once

#include "types/range/user_order.h"

namespace aerolith {

class Backend;

/// Returns the comparator through which `session` calls the comparison functions of range types.
///
/// A query does not name such a function, so neither the current role nor the function's owner may gain the other's
/// privileges. The call is a security-restricted operation with a fixed search path. It runs as the current role if the
/// owner has that role's privileges, and otherwise as the owner.
std::shared_ptr<BoundComparator> make_bound_comparator(Backend& session);

}  // namespace aerolith
