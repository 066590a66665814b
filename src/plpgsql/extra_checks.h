#pragma once

#include "common/result.h"

namespace aerolith::plpgsql {

/// The checks that plpgsql.extra_warnings and plpgsql.extra_errors enable, as bits.
enum ExtraCheck : unsigned { kShadowedVariables = 1, kTooManyRows = 2, kStrictMultiAssignment = 4 };

/// The parsed values of both settings.
struct ExtraChecks {
    unsigned warnings = 0, errors = 0;

    bool has(ExtraCheck check) const { return (warnings | errors) & check; }
};

/// Parses the value of one of the settings. Fails with 22023.
Result<unsigned> parse_extra_checks(std::string_view setting, std::string_view value);

}  // namespace aerolith::plpgsql
