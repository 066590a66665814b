#pragma once

#include <span>

#include "catalog/descriptors.h"

// The API tokens of a role are stored in its setting aerolith.api_tokens, so that they are replicated, dumped, renamed
// and dropped with the role. The value is a list of "name hash created expires", separated by spaces.
namespace aerolith {

/// The start of every token. It is followed by 256 random bits, so the hash need not be secret, salted or slow.
inline constexpr std::string_view kApiTokenPrefix = "aero_";

struct ApiToken {
    std::string name;                     ///< has no white space
    std::string hash;                     ///< the hexadecimal SHA-256 hash of the token
    std::int64_t created_at = 0;          ///< a timestamptz
    std::int64_t expires_at = INT64_MAX;  ///< a timestamptz
};

/// Returns the tokens of `role`, up to the first malformed entry.
std::vector<ApiToken> api_tokens_of(const RoleDescriptor& role);
/// Replaces the tokens of `role`.
void set_api_tokens(RoleDescriptor& role, std::span<const ApiToken> tokens);

}  // namespace aerolith
