#pragma once

#include "wire/auth/oauth_options.h"

namespace aerolith::api {

/// Returns the validator for the `oauth` rules of the SQL port, which accepts JSON Web Tokens. Its copies share the keys
/// of each issuer. Thread-safe.
OAuthValidator make_oauth_validator(std::function<void(Severity, const std::string&)> log);

}  // namespace aerolith::api
