#pragma once

#include <vector>

#include "api/api_options.h"
#include "api/core/json.h"

// Decodes and checks JSON Web Tokens (RFC 7519) and key sets (RFC 7517). Errors have SQLSTATE 28000.
namespace aerolith::api {

/// A decoded token, whose signature has not been checked. The views point into its text.
struct Jwt {
    std::string algorithm, key_id;
    Json claims;
    std::string_view signed_text, signature;
};

struct JwtPublicKey {
    std::string id, algorithm;  ///< may be empty
    std::string pem;
};

struct VerifiedJwt {
    std::string role, claims;
    std::int64_t expiry = INT64_MAX;  ///< in microseconds since the Unix epoch
};

/// Returns the 28000 error for a token that is rejected for `reason`.
Error invalid_jwt(std::string_view reason);
/// Decodes base64url without padding. Returns an empty string if `text` is malformed.
std::string decode_base64url(std::string_view text);

Result<Jwt> decode_jwt(std::string_view text);
/// Returns the claim with the name or dotted `path`, or nullptr.
const Json* find_claim(const Json& claims, std::string_view path);
/// Checks the validity period, the issuer and the audience at the Unix time `now_micros`. Returns the expiry.
Result<std::int64_t> check_jwt_validity(const Json& claims, const JwtOptions& options,
                                        std::int64_t now_micros);
/// Like check_jwt_validity(), and selects the role.
Result<VerifiedJwt> check_jwt_claims(const Json& claims, const JwtOptions& options,
                                     std::int64_t now_micros);

/// Returns whether `token` is signed with `secret` by HS256, HS384 or HS512.
bool is_signed_with_secret(const Jwt& token, const std::string& secret);
/// Returns whether `token` is signed with `key` by RS256, RS384, RS512, ES256, ES384 or ES512.
bool is_signed_with_key(const Jwt& token, const JwtPublicKey& key);
/// Returns the EC signature keys of a key set, and its RSA keys of at least 2048 bits. Skips all others.
Result<std::vector<JwtPublicKey>> parse_key_set(const Json& set);

}  // namespace aerolith::api
