#pragma once

#include "wire/auth/login_attempt.h"

namespace aerolith {

/// Runs the SASL mechanism OAUTHBEARER (RFC 7628), and returns the user that the token names. Fails with 28000 if the
/// token is missing or invalid or does not allow the role, and with 08P01 if a message is malformed.
Result<std::string> authenticate_oauth(LoginAttempt& attempt, const HbaRule& rule);

}  // namespace aerolith
