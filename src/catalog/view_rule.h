#pragma once

#include "common/oid.h"

namespace aerolith {

/// Returns the OID of a view's rule in pg_rewrite. It has the top bit set, which puts it above the OIDs of stored
/// objects.
constexpr Oid rule_of_view(Oid view) {
    constexpr Oid kRules = 0x80000000;
    return kRules | view;
}

}  // namespace aerolith
