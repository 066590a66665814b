#include "api/auth/oauth_validator.h"

#include <map>

#include "api/auth/jwt_verifier.h"
#include "common/uri_text.h"

namespace aerolith::api {
namespace {

using ClaimValues = std::vector<std::string>;

/// Returns a claim that is a string, or the strings of one that is an array.
ClaimValues strings_of_claim(const Json* claim) {
    if (!claim) return {};
    if (claim->kind == JsonKind::kString) return {claim->text};
    ClaimValues values;
    if (claim->kind == JsonKind::kArray)
        for (const Json& item : claim->items)
            if (item.kind == JsonKind::kString) values.push_back(item.text);
    return values;
}

ClaimValues split_at_spaces(std::string_view text) {
    ClaimValues words;
    while (!text.empty())
        if (const std::string_view word = take_before(text, " "); !word.empty())
            words.emplace_back(word);
    return words;
}

Status check_token_scopes(const Json& claims, const std::string& required) {
    // These scopes of OpenID Connect grant no access, and many issuers omit them from access tokens.
    ClaimValues granted{"openid", "profile", "email", "offline_access"};
    for (const char* name : {"scope", "scp"})
        for (const std::string& list : strings_of_claim(find_member(claims, name)))
            std::ranges::move(split_at_spaces(list), std::back_inserter(granted));
    for (const std::string& scope : split_at_spaces(required))
        if (std::ranges::count(granted, scope) == 0)
            return invalid_jwt(fmt::format("it lacks the scope \"{}\"", scope));
    return {};
}

Status check_claim_has_one_of(const Json& claims, std::string_view name,
                              const std::string& wanted) {
    if (wanted.empty()) return {};
    const ClaimValues present = strings_of_claim(find_member(claims, name));
    if (std::ranges::find_first_of(present, split_at_spaces(wanted)) != present.end()) return {};
    return invalid_jwt(fmt::format("claim \"{}\" has none of \"{}\"", name, wanted));
}

Result<OAuthIdentity> identity_of_claims(const Json& claims, const OAuthOptions& options) {
    const Json* user = find_claim(claims, options.user_claim);
    if (!user || user->kind != JsonKind::kString || user->text.empty() ||
        !check_request_text(user->text).ok())
        return invalid_jwt(fmt::format("claim \"{}\" is not a name", options.user_claim));
    // Many issuers let their users enter any address.
    if (const Json* verified = find_member(claims, "email_verified");
        options.user_claim == "email" && (!verified || json_text(*verified) != "true"))
        return invalid_jwt("claim \"email_verified\" is not true");
    if (options.groups_claim.empty()) return OAuthIdentity{user->text};
    return OAuthIdentity{user->text, strings_of_claim(find_claim(claims, options.groups_claim))};
}

/// The verifiers of all issuers that rules have named. They outlast a reload, and so keep their keys.
class OAuthIssuers {
  public:
    explicit OAuthIssuers(JwtVerifier::Log log) : log_(std::move(log)) {}

    Result<OAuthIdentity> validate(const OAuthOptions& options, std::string_view token) {
        const Json claims = TRY(verifier_of(options).verified_claims(token));
        TRY(check_token_scopes(claims, options.scope));
        TRY(check_claim_has_one_of(claims, "amr", options.require_amr));
        TRY(check_claim_has_one_of(claims, "acr", options.require_acr));
        return identity_of_claims(claims, options);
    }

  private:
    struct Issuer {
        Issuer(JwtOptions given, const JwtVerifier::Log& log)
            : options(std::move(given)), verifier(options, log) {}
        const JwtOptions options;
        JwtVerifier verifier;
    };

    JwtVerifier& verifier_of(const OAuthOptions& rule) {
        const JwtOptions options{
            .jwks_url = rule.jwks_url, .issuer = rule.issuer, .audience = rule.audience};
        const std::lock_guard lock(mutex_);
        return issuers_.try_emplace({rule.issuer, rule.jwks_url, rule.audience}, options, log_)
            .first->second.verifier;
    }

    const JwtVerifier::Log log_;
    std::mutex mutex_;
    std::map<std::array<std::string, 3>, Issuer> issuers_;
};

}  // namespace

OAuthValidator make_oauth_validator(std::function<void(Severity, const std::string&)> log) {
    return std::bind_front(&OAuthIssuers::validate, std::make_shared<OAuthIssuers>(std::move(log)));
}

}  // namespace aerolith::api
