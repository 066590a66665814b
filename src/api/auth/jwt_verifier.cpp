#include "api/auth/jwt_verifier.h"

#include <algorithm>

#include "runtime/blocking.h"
#include "runtime/disk.h"
#include "runtime/http_client.h"
#include "wire/auth/oauth_options.h"

namespace aerolith::api {
namespace {

constexpr std::size_t kMinJwtSecretBytes = 32, kMaxKeySetBytes = 1 << 20;
constexpr std::chrono::minutes kKeySetLifetime{5};
/// Limits the downloads that forged tokens can cause.
constexpr std::chrono::seconds kMinKeyDownloadInterval{1};

Result<Json> download_json(const std::string& url) {
    const HttpReply reply = TRY(HttpClient().send({.url = url,
                                                   .max_response_bytes = kMaxKeySetBytes,
                                                   .max_seconds = 4,
                                                   .allows_files = true,
                                                   .uses_proxy = !url.starts_with("http://")}));
    if (reply.failure.empty() && reply.status < 400) return parse_request_json(reply.body);
    return error(
        SqlState::kConnectionFailure, "{}: {}", url,
        reply.failure.empty() ? fmt::format("HTTP status {}", reply.status) : reply.failure);
}

}  // namespace

Status JwtVerifier::open() {
    const bool has_keys = uses_public_keys() || !options_.secret_file.empty();
    if (has_keys == (options_.roles.empty() && options_.default_role.empty()))
        return Error(SqlState::kConfigFileError, "JWT authentication needs both keys and roles")
            .hint(
                "Combine --api-jwt-secret-file, --api-jwks-url or --api-oidc-issuer with "
                "--api-jwt-roles or --api-jwt-default-role.");
    if (uses_public_keys() && !options_.jwks_url.starts_with("file:///"))
        TRY(check_key_url(options_.jwks_url.empty() ? options_.issuer : options_.jwks_url));
    // A provider signs the tokens of all its applications with the same keys.
    if (options_.audience.empty() && !options_.issuer.empty())
        return Error(SqlState::kConfigFileError, "--api-oidc-issuer requires --api-jwt-audience");
    if (options_.audience.empty() && uses_public_keys())
        log_(Severity::kWarning,
             "the API accepts JWTs for any audience; set --api-jwt-audience if other applications "
             "use the same keys");
    if (options_.secret_file.empty()) return {};
    secret_ = TRY(system_disk().read_file(options_.secret_file));
    while (secret_.ends_with('\n') || secret_.ends_with('\r')) secret_.pop_back();
    if (secret_.size() >= kMinJwtSecretBytes) return {};
    return error(SqlState::kConfigFileError, "JWT secret in \"{}\" is shorter than {} bytes",
                 options_.secret_file, kMinJwtSecretBytes);
}

Result<Json> JwtVerifier::signed_claims(std::string_view text) {
    Jwt token = TRY(decode_jwt(text));
    if (!TRY(has_valid_signature(token)))
        return invalid_jwt("no key of this server matches its signature");
    return std::move(token.claims);
}

Result<VerifiedJwt> JwtVerifier::verify(std::string_view text) {
    const Json claims = TRY(signed_claims(text));
    return check_jwt_claims(claims, options_, system_clock().wall_micros());
}

Result<Json> JwtVerifier::verified_claims(std::string_view text) {
    Json claims = TRY(signed_claims(text));
    TRY(check_jwt_validity(claims, options_, system_clock().wall_micros()));
    return claims;
}

Result<bool> JwtVerifier::has_valid_signature(const Jwt& token) {
    if (token.algorithm.starts_with("HS")) return is_signed_with_secret(token, secret_);
    if (!uses_public_keys()) return false;
    const auto matches = [&](const JwtPublicKey& key) {
        return (token.key_id.empty() || token.key_id == key.id) && is_signed_with_key(token, key);
    };
    const Keys cached = cached_keys();
    if (cached && std::ranges::any_of(*cached, matches)) return true;
    const Keys reloaded = reload_keys();  // The issuer may have rotated its keys.
    if (reloaded) return reloaded != cached && std::ranges::any_of(*reloaded, matches);
    return Error(SqlState::kSqlclientUnableToEstablishSqlconnection, "could not load the JWT keys")
        .hint("The server log has the cause.");
}

/// Returns nullptr to one caller when the keys become stale, so that only this caller waits for the download.
JwtVerifier::Keys JwtVerifier::cached_keys() {
    const std::lock_guard lock(mutex_);
    if (!keys_stale_.passed()) return keys_;
    keys_stale_ = Deadline::after(kKeySetLifetime);
    return nullptr;
}

JwtVerifier::Keys JwtVerifier::reload_keys() {
    const std::lock_guard downloading(download_mutex_);
    if (!next_download_.passed()) return keys_;
    run_blocking(nullptr, [&](std::atomic<bool>&) {
        Result<std::vector<JwtPublicKey>> keys = download_keys();
        if (!keys.ok())
            return log_(Severity::kWarning,
                        "could not load the JWT keys: " + keys.error().message());
        const std::lock_guard lock(mutex_);
        keys_ = std::make_shared<const std::vector<JwtPublicKey>>(std::move(*keys));
        keys_stale_ = Deadline::after(kKeySetLifetime);
    });
    next_download_ = Deadline::after(kMinKeyDownloadInterval);
    return keys_;
}

Result<std::vector<JwtPublicKey>> JwtVerifier::download_keys() const {
    std::string url = options_.jwks_url;
    if (url.empty()) {
        const std::string& issuer = options_.issuer;
        const Json provider = TRY(download_json(issuer + (issuer.ends_with('/') ? "" : "/") +
                                                ".well-known/openid-configuration"));
        if (string_member(provider, "issuer") != issuer)
            return error(SqlState::kConfigFileError,
                         "the discovery document is for the issuer \"{}\"",
                         string_member(provider, "issuer"));
        url = string_member(provider, "jwks_uri");
        TRY(check_key_url(url));
    }
    return parse_key_set(TRY(download_json(url)));
}

}  // namespace aerolith::api
