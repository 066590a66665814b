#pragma once

#include "common/oid.h"

namespace aerolith {

/// The OID under which pg_rewrite has a view's rule: above those that objects get.
constexpr Oid rule_of_view(Oid view) {
    constexpr Oid kRules = 0x80000000;
    return kRules | view;
}

}  // namespace aerolith
