#pragma once

#include <functional>
#include <mutex>

#include "api/auth/jwt.h"
#include "runtime/clock.h"
#include "runtime/fiber_mutex.h"

namespace aerolith::api {

/// Verifies JSON Web Tokens with a shared secret, or with the published keys of an issuer (OpenID Connect Discovery
/// 1.0). Downloads the keys on demand, and keeps them while the issuer is unreachable. Thread-safe after open().
class JwtVerifier {
  public:
    using Log = std::function<void(Severity, const std::string&)>;

    JwtVerifier(const JwtOptions& options, Log log) : options_(options), log_(std::move(log)) {}
    /// Reads the secret. Fails with F0000 if the options are incomplete or unsafe.
    Status open();
    /// Fails with 28000 for an invalid token, and with 08001 if no keys could be downloaded. May park the fiber.
    Result<VerifiedJwt> verify(std::string_view text);
    /// Like verify(), but selects no role. Needs no open() if the options have no secret and their URLs are safe.
    Result<Json> verified_claims(std::string_view text);

  private:
    using Keys = std::shared_ptr<const std::vector<JwtPublicKey>>;

    bool uses_public_keys() const { return !options_.jwks_url.empty() || !options_.issuer.empty(); }
    Result<Json> signed_claims(std::string_view text);
    Result<bool> has_valid_signature(const Jwt& token);
    Keys cached_keys();
    Keys reload_keys();
    Result<std::vector<JwtPublicKey>> download_keys() const;

    const JwtOptions& options_;
    const Log log_;
    std::string secret_;
    FiberMutex download_mutex_;
    Deadline next_download_{0};  // guarded by download_mutex_
    std::mutex mutex_;
    Keys keys_;
    Deadline keys_stale_;
};

}  // namespace aerolith::api
