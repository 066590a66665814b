#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

class LoginAttempt;
struct HbaRule;

/// The options of a `gss` rule (PostgreSQL 18 manual, section 20.6).
struct GssOptions {
    std::string include_realm = "1", realm;

    /// Sets the option `name`. Returns false if there is no such option.
    bool set(std::string_view name, const std::string& value);
    /// Fails with F0000 if an option is invalid.
    Status check() const;
};

/// Runs the GSSAPI exchange with Kerberos 5, and returns the client's principal. Fails with 28000 if the ticket is
/// invalid or the principal may not use the role.
Result<std::string> authenticate_gss(LoginAttempt& attempt, const HbaRule& rule);

}  // namespace aerolith
