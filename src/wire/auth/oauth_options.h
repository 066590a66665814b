#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// The options of an `oauth` rule. See docs/operations/single-sign-on.md.
struct OAuthOptions {
    std::string issuer, audience, jwks_url;
    std::string scope;  ///< separated by spaces
    std::string user_claim = "sub";
    std::string groups_claim, group_map;
    std::string require_amr,
        require_acr;  ///< separated by spaces; a token needs one value of each list

    /// Sets the option `name`. Returns false if there is no such option.
    bool set(std::string_view name, const std::string& value);
    /// Fails with F0000 if an option is unsafe, or a required one is missing.
    Status check() const;
};

/// The owner of a valid token.
struct OAuthIdentity {
    std::string user;
    std::vector<std::string> groups;
};

/// Checks a bearer token against the options of a rule. May block the calling thread. The error is for the server log.
using OAuthValidator =
    std::function<Result<OAuthIdentity>(const OAuthOptions& options, std::string_view token)>;

/// Fails with F0000 unless `url` is safe for downloading keys: HTTPS, or HTTP to a loopback address.
Status check_key_url(std::string_view url);

}  // namespace aerolith
