#pragma once

#include "common/oid.h"

namespace aerolith {

/// OID of aerolith.domain_value(value, domain), which returns the value after checking the domain's constraints.
inline constexpr Oid kDomainValueFunction = 13960;

}  // namespace aerolith
