#include "api/auth/jwt.h"

#include <algorithm>

#include "security/base64.h"

namespace aerolith::api {
namespace {

constexpr std::size_t kMaxJwtBytes = 16 * 1024;
/// Tolerates an issuer whose clock is ahead.
constexpr std::int64_t kIssuerClockSkewMicros = 30'000'000;

Result<Json> decode_jwt_object(std::string_view encoded) {
    Result<Json> object = parse_request_json(decode_base64url(encoded));
    if (!object.ok() || object->kind != JsonKind::kObject) return invalid_jwt("it is malformed");
    return object;
}

Result<std::int64_t> time_claim(const Json& claims, std::string_view name, std::int64_t if_absent) {
    const Json* seconds = find_member(claims, name);
    if (!seconds) return if_absent;
    if (seconds->kind != JsonKind::kNumber)
        return invalid_jwt(fmt::format("claim \"{}\" is not a number", name));
    return static_cast<std::int64_t>(
        std::clamp(std::strtod(seconds->text.c_str(), nullptr), 0.0, 1e12) * 1e6);
}

/// Returns whether `claim` is the string `wanted`, or an array that contains it.
bool claim_contains(const Json* claim, std::string_view wanted) {
    const auto matches = [&](const Json& item) {
        return item.kind == JsonKind::kString && item.text == wanted;
    };
    return claim && (matches(*claim) || std::ranges::any_of(claim->items, matches));
}

Result<std::string> role_of_claims(const Json& claims, const JwtOptions& options) {
    const Json* claim = find_claim(claims, options.role_claim);
    if (!claim && !options.default_role.empty()) return options.default_role;
    for (const std::string& role : options.roles)
        if (claim_contains(claim, role)) return role;
    return invalid_jwt(fmt::format("claim \"{}\" names no permitted role", options.role_claim))
        .hint("The server option --api-jwt-roles lists the permitted roles.");
}

}  // namespace

/// Tries the whole path first, because the names of custom claims are often URLs.
const Json* find_claim(const Json& claims, std::string_view path) {
    if (const Json* claim = find_member(claims, path)) return claim;
    const std::size_t dot = path.find('.');
    const Json* parent = find_member(claims, path.substr(0, dot));
    return parent ? find_claim(*parent, path.substr(dot + 1)) : nullptr;
}

Error invalid_jwt(std::string_view reason) {
    return error(SqlState::kInvalidAuthorizationSpecification, "JWT is not valid: {}", reason);
}

std::string decode_base64url(std::string_view text) {
    if (text.find_first_of("+/=") != std::string_view::npos) return {};
    std::string standard(text);
    std::ranges::replace(standard, '-', '+');
    std::ranges::replace(standard, '_', '/');
    standard.append((4 - text.size() % 4) % 4, '=');
    return base64_decode(standard).value_or("");
}

Result<Jwt> decode_jwt(std::string_view text) {
    if (text.size() > kMaxJwtBytes || std::ranges::count(text, '.') != 2)
        return invalid_jwt("it is malformed");
    const std::size_t first = text.find('.'), second = text.rfind('.');
    const Json header = TRY(decode_jwt_object(text.substr(0, first)));
    Json claims = TRY(decode_jwt_object(text.substr(first + 1, second - first - 1)));
    if (find_member(header, "crit")) return invalid_jwt("critical extensions are not supported");
    if (decode_base64url(text.substr(second + 1)).empty())
        return invalid_jwt("its signature is missing or malformed");
    return Jwt{string_member(header, "alg"), string_member(header, "kid"), std::move(claims),
               text.substr(0, second), text.substr(second + 1)};
}

Result<std::int64_t> check_jwt_validity(const Json& claims, const JwtOptions& options,
                                        std::int64_t now_micros) {
    const std::int64_t expiry = TRY(time_claim(claims, "exp", INT64_MAX));
    if (expiry <= now_micros) return invalid_jwt("it has expired");
    if (TRY(time_claim(claims, "nbf", 0)) > now_micros + kIssuerClockSkewMicros)
        return invalid_jwt("its validity has not begun");
    if (!options.issuer.empty()) {
        if (string_member(claims, "iss") != options.issuer)
            return invalid_jwt("it has another issuer");
        if (expiry == INT64_MAX) return invalid_jwt("claim \"exp\" is missing");
    }
    if (!options.audience.empty() && !claim_contains(find_member(claims, "aud"), options.audience))
        return invalid_jwt("it is for another audience");
    return expiry;
}

Result<VerifiedJwt> check_jwt_claims(const Json& claims, const JwtOptions& options,
                                     std::int64_t now_micros) {
    const std::int64_t expiry = TRY(check_jwt_validity(claims, options, now_micros));
    std::string role = TRY(role_of_claims(claims, options));
    return VerifiedJwt{std::move(role), json_text(claims), expiry};
}

}  // namespace aerolith::api
