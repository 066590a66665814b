#include "wire/auth/oauth_login.h"

#include <strings.h>

#include "common/uri_text.h"
#include "types/json/json_writer.h"
#include "wire/auth/login_call.h"

namespace aerolith {
namespace {

constexpr std::string_view kOAuthSeparator = "\1";

Error malformed_oauth_message(std::string detail) {
    return Error(SqlState::kProtocolViolation, "malformed OAUTHBEARER message")
        .detail(std::move(detail));
}

/// Returns the value of `auth` in the client's first message (RFC 7628, section 3.1).
Result<std::string_view> parse_oauth_response(std::string_view rest) {
    if (rest.starts_with("n,a=") || rest.starts_with("y,a="))
        return Error(SqlState::kFeatureNotSupported,
                     "client uses authorization identity, but it is not supported");
    if (const std::string_view header = take_before(rest, kOAuthSeparator);
        header != "n,," && header != "y,,")
        return malformed_oauth_message("The GS2 header is invalid or requests channel binding.");
    std::optional<std::string_view> authorization;
    while (rest != kOAuthSeparator) {
        const std::string_view pair = take_before(rest, kOAuthSeparator);
        if (rest.empty() || pair.find('=') == pair.npos)
            return malformed_oauth_message("Message contains an invalid key/value pair.");
        if (!pair.starts_with("auth=")) continue;
        if (authorization) return malformed_oauth_message("Message contains multiple auth values.");
        authorization = pair.substr(5);
    }
    if (!authorization) return malformed_oauth_message("Message does not contain an auth value.");
    return *authorization;
}

/// With only a group map, a user that has the name of a role gets nothing from that name.
Result<bool> may_use_role(LoginAttempt& attempt, const HbaRule& rule, const OAuthIdentity& owner) {
    for (const std::string& group : owner.groups)
        if (TRY(attempt.is_mapped(rule.oauth.group_map, group))) return true;
    if (rule.map.empty() && !rule.oauth.group_map.empty()) return false;
    return attempt.is_mapped(rule.map, owner.user);
}

Result<std::string> check_bearer_token(LoginAttempt& attempt, const HbaRule& rule,
                                       std::string_view authorization) {
    static LoginCalls calls("an OAuth issuer");
    const std::string scheme(take_before(authorization, " "));
    while (authorization.starts_with(' ')) authorization.remove_prefix(1);
    if (strcasecmp(scheme.c_str(), "Bearer") != 0)
        return Error(SqlState::kInvalidAuthorizationSpecification, "malformed OAuth bearer token");
    const OAuthIdentity owner = TRY(calls.run(
        attempt.peer.login_token(), std::bind_front(attempt.shared.backend.oauth_validator(),
                                                    rule.oauth, std::string(authorization))));
    if (TRY(may_use_role(attempt, rule, owner))) return owner.user;
    return error(SqlState::kInvalidAuthorizationSpecification,
                 "the OAuth token of \"{}\" does not allow role \"{}\"", owner.user,
                 attempt.asked.user);
}

/// Tells the client where to get a token, and waits for the acknowledgement that SASL requires.
Status send_oauth_discovery(LoginAttempt& attempt, const OAuthOptions& options) {
    attempt.request(
        AuthenticationCode::kSaslContinue,
        JsonWriter()
            .open('{')
            .member("status", "invalid_token")
            .member("openid-configuration", options.issuer + "/.well-known/openid-configuration")
            .member("scope", options.scope)
            .close('}')
            .take());
    if (TRY(attempt.next_response()) == kOAuthSeparator) return {};
    return malformed_oauth_message("Client did not send a kvsep response.");
}

}  // namespace

Result<std::string> authenticate_oauth(LoginAttempt& attempt, const HbaRule& rule) {
    attempt.peer.set_stage(FrameStage::kAuthenticationToken);
    const SaslInitialResponse initial = TRY(attempt.begin_sasl({"OAUTHBEARER"}));
    const std::string_view authorization = TRY(parse_oauth_response(initial.data));
    if (authorization.empty()) {
        // A client without a token begins each login like this, so the audit log does not record a failure.
        attempt.is_settled = true;
        TRY(send_oauth_discovery(attempt, rule.oauth));
        return attempt.rejection("OAuth bearer");
    }
    Result<std::string> user = check_bearer_token(attempt, rule, authorization);
    if (user.ok() || is_unfinished_call(user.error())) return user;
    // A client must not escape the audit log by leaving now.
    Error rejection = attempt.rejection("OAuth bearer", user.error().message());
    (void)send_oauth_discovery(attempt, rule.oauth);
    return rejection;
}

}  // namespace aerolith
