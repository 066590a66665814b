#pragma once

#include <array>
#include <mutex>
#include <unordered_map>

#include "api/auth/jwt_verifier.h"
#include "api/auth/login.h"
#include "api/auth/rate_limiter.h"
#include "common/fair_share.h"

namespace aerolith {
class Catalog;
class Instance;
struct WireShared;
}  // namespace aerolith

namespace aerolith::api {

/// Returns the user that the value of an Authorization header names; empty unless its scheme is Basic.
std::string user_of_basic_credentials(std::string_view authorization);

/// Verifies credentials, and caches the successes so that a repeated request costs one hash. A cached login is checked
/// again after each change of the catalog or the configuration. Thread-safe; must be called on fibers.
class Authenticator {
  public:
    /// `wire` supplies pg_hba.conf. The arguments must outlive the authenticator.
    Authenticator(const ApiOptions& options, Instance& instance, const WireShared& wire);
    /// Checks the options and reads the JWT secret. Must be called first, on any thread.
    Status open() { return jwt_.open(); }

    /// Implements Gateway::authenticate().
    Result<LoginPtr> authenticate(std::string_view authorization, const ClientAddress& client,
                                  const SessionTarget& target, const Catalog& catalog);
    /// Fails if `login` is no longer valid. Returns an updated copy, or nullptr if it is up to date.
    Result<LoginPtr> refresh(const Login& login, const Catalog& catalog);

  private:
    LoginPtr find_cached(const std::string& key, const Catalog& catalog);
    void cache(const std::string& key, LoginPtr login);
    Result<LoginPtr> log_in(std::string_view authorization, const ClientAddress& client,
                            const SessionTarget& target, const Catalog& catalog);
    Status verify_bearer(std::string_view authorization, const Catalog& catalog, Login& login);
    Status verify_basic(const std::string& password, const Catalog& catalog, Login& login);
    /// Applies login throttling to the outcome of a check, and logs and audits a failure.
    Status admit(const Login& login, Status verified);

    const ApiOptions& options_;
    Instance& instance_;
    const WireShared& wire_;
    JwtVerifier jwt_;
    RateLimiter rates_;
    const std::string salt_;

    /// A password check takes a CPU or an LDAP connection, even after its client has left. The checks of a lane run one
    /// at a time: local ones by client address, and those of LDAP by role.
    static constexpr std::size_t kLanes = 16;
    std::array<FiberMutex, 2 * kLanes> lanes_;
    SharedResource waiting_checks_;

    std::mutex mutex_;
    /// Two generations of logins by the salted hash of credential and address, which approximate LRU eviction.
    std::unordered_map<std::string, LoginPtr> recent_, older_;
};

}  // namespace aerolith::api
