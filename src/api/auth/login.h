#pragma once

#include "api/core/identity.h"
#include "session/session.h"

namespace aerolith {
class HbaRules;
}

namespace aerolith::api {

enum class LoginMethod : std::uint8_t { kAnonymous, kPassword, kLdap, kToken, kJwt };

/// An Identity with the facts that are needed to revalidate it. Every Identity is a Login.
struct Login : Identity {
    LoginMethod method = LoginMethod::kAnonymous;
    ClientAddress client;
    std::string
        verifier;  ///< the stored password verifier or token hash that the credential matched
    std::int64_t jwt_expiry = INT64_MAX;  ///< in microseconds since the Unix epoch
    /// When to repeat a check whose outcome depends on an LDAP server or on published keys.
    Deadline verify_again;

    // The remaining members and the size limits are derived from this catalog, configuration and pg_hba.conf.
    std::uint64_t catalog_number = 0, files_generation = 0;
    std::shared_ptr<const HbaRules> rules;
    std::int64_t expiry = INT64_MAX;  ///< the earliest of VALID UNTIL and the credential's expiry
    std::int64_t requests_per_second = 0;
    SessionOptions session;
    /// Equal for two logins only if a new session would be the same for both, apart from the claims.
    std::string session_key;

    bool has_password() const {
        return method == LoginMethod::kPassword || method == LoginMethod::kLdap;
    }
    /// Returns false for the roles that the server's options name, which usually lack LOGIN.
    bool needs_login_attribute() const { return has_password() || method == LoginMethod::kToken; }
};
using LoginPtr = std::shared_ptr<const Login>;

inline const Login& login_of(const Identity& identity) {
    return static_cast<const Login&>(identity);
}

}  // namespace aerolith::api
