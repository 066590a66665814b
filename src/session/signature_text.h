#pragma once

#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// The parts of a regprocedure or regoperator literal, such as "s.f(numeric(5,2), text)". They point into the literal.
struct SignatureText {
    std::string_view name;
    std::vector<std::string_view> types;
};

/// Splits a signature at the parentheses and commas that are neither quoted nor nested. Fails with 22P02.
Result<SignatureText> split_signature(std::string_view text);

}  // namespace aerolith
