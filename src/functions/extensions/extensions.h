#pragma once

#include <string_view>
#include <vector>

#include "functions/function.h"

namespace aerolith {

/// What CREATE EXTENSION can make: SQL functions under the names that PostgreSQL's extension has,
/// which call built-in ones and are inlined.
struct AvailableExtension {
    struct Function {
        std::string_view name;
        std::vector<Oid> arguments;
        Oid result = kInvalidOid;
        std::string_view expression;  // over $1, $2, ...
        Volatility volatility = Volatility::kImmutable;
    };
    std::string_view name, version, comment;
    std::vector<Function> functions;
};

AvailableExtension pgcrypto_extension();
AvailableExtension uuid_ossp_extension();

inline std::vector<AvailableExtension> available_extensions() {
    return {pgcrypto_extension(), uuid_ossp_extension()};
}

}  // namespace aerolith
