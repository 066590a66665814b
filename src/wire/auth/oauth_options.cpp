#include "wire/auth/oauth_options.h"

#include "wire/auth/auth_file.h"
#include "wire/auth/method_options.h"

namespace aerolith {

bool OAuthOptions::set(std::string_view name, const std::string& value) {
    return set_named_option(name, value,
                            {{"issuer", &issuer},
                             {"scope", &scope},
                             {"audience", &audience},
                             {"jwks_url", &jwks_url},
                             {"user_claim", &user_claim},
                             {"groups_claim", &groups_claim},
                             {"group_map", &group_map},
                             {"require_amr", &require_amr},
                             {"require_acr", &require_acr}});
}

Status OAuthOptions::check() const {
    // An issuer signs the tokens of all its applications with the same keys, so the audience is required too.
    for (const auto& [name, value] :
         {std::pair("issuer", &issuer), {"scope", &scope}, {"audience", &audience}})
        if (value->empty()) return missing_method_option("oauth", name);
    if (issuer.find("/.well-known/") != issuer.npos)
        return invalid_auth_line(
            "issuer must be the \"iss\" of the tokens, not the URL of a discovery document");
    if (groups_claim.empty() != group_map.empty())
        return invalid_auth_line("groups_claim and group_map must be used together");
    TRY(check_key_url(issuer));
    return jwks_url.empty() ? Status() : check_key_url(jwks_url);
}

Status check_key_url(std::string_view url) {
    if (url.starts_with("https://")) return {};
    for (const std::string_view loopback :
         {"http://127.0.0.1:", "http://localhost:", "http://[::1]:"})
        if (url.starts_with(loopback) && url.find('@') == std::string_view::npos) return {};
    return error(SqlState::kConfigFileError, "cannot trust JWT keys from \"{}\"", url)
        .hint("Use https://, or http:// with a loopback address and a port.");
}

}  // namespace aerolith
