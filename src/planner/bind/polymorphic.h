#pragma once

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

/// Returns whether `oid` is a polymorphic pseudo-type, such as anyelement, anyarray or anycompatible.
bool is_polymorphic(Oid oid);
inline bool is_any_array(Oid oid) {
    return oid == type_oid::kAnyArray || oid == type_oid::kAnyCompatibleArray;
}

/// Returns whether `oid` is anyrange, anymultirange, anycompatiblerange or anycompatiblemultirange.
bool is_any_range(Oid oid);
/// Fails with 42P13 if `result` is a polymorphic type that cannot be deduced from `inputs`.
Status check_polymorphic_result(Oid result, std::span<const Oid> inputs);
/// Returns whether `type` is a range or multirange type that matches `any`, a pseudo-type such as anyrange.
bool is_range_like(Oid type, Oid any);

}  // namespace aerolith
