#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith::api::graphql {

/// Returns the value of a quoted GraphQL or JSON string. Fails with 42601 at `position` for an invalid escape.
Result<std::string> decode_string(std::string_view token, int position);

/// Returns the value of a block string: without its common indentation and its leading and trailing blank lines.
std::string decode_block_string(std::string_view token);

}  // namespace aerolith::api::graphql
