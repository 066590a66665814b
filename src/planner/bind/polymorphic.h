#pragma once

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

/// anyelement and its kin.
bool is_polymorphic(Oid oid);
/// anyrange, anymultirange, and the two that go with anycompatible.
bool is_any_range(Oid oid);
/// 42P13 for a result whose type does not follow from that of the inputs.
Status check_polymorphic_result(Oid result, std::span<const Oid> inputs);
/// Whether a type is one of those that anyrange or anymultirange stands for.
bool is_range_like(Oid type, Oid any);

}  // namespace aerolith
