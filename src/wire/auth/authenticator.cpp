#include "wire/auth/authenticator.h"

#include <pwd.h>
#include <unistd.h>

#include "security/hash.h"
#include "security/md5_password.h"
#include "security/scram.h"
#include "security/secure_random.h"
#include "security/tls.h"
#include "wire/auth/login_attempt.h"
#include "wire/auth/login_call.h"
#include "wire/auth/oauth_login.h"
#include "wire/protocol/message_reader.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

namespace {

/// Runs the SCRAM-SHA-256 SASL exchange. Returns false if the password is wrong. An unknown role, or one without a
/// SCRAM verifier, goes through the same messages and fails at the end, so that clients cannot learn which roles exist.
Result<bool> exchange_scram(LoginAttempt& attempt, const std::string& verifier_text) {
    constexpr std::string_view kMechanism = "SCRAM-SHA-256", kPlusMechanism = "SCRAM-SHA-256-PLUS";
    const TlsSession* tls = attempt.peer.tls();
    auto verifier = ScramVerifier::parse(verifier_text);
    const SaslInitialResponse initial = TRY(attempt.begin_sasl(
        tls ? std::vector{kPlusMechanism, kMechanism} : std::vector{kMechanism}));
    ScramServer scram(
        verifier ? *verifier : ScramVerifier::mock(attempt.asked.user, attempt.shared.mock_secret),
        {.channel_binding = tls ? tls->context().channel_binding() : "",
         .plus = initial.mechanism == kPlusMechanism});
    attempt.request(AuthenticationCode::kSaslContinue, TRY(scram.accept_first(initial.data)));
    std::string response = TRY(attempt.next_response());
    if (!TRY(scram.accept_final(response)) || !verifier) return false;
    MessageWriter(attempt.last_message, 'R')
        .int32(static_cast<std::int32_t>(AuthenticationCode::kSaslFinal))
        .bytes(scram.final_message());
    return true;
}

Result<bool> exchange_md5(LoginAttempt& attempt, std::string_view stored) {
    const std::string salt = secure_random_bytes(4);
    attempt.request(AuthenticationCode::kMd5Password, salt);
    const std::string response = TRY(attempt.next_response());
    MessageReader body(response);
    return equal_secrets(TRY(body.text()), md5_password(stored.substr(3), salt));
}

/// Returns whether the client knows the password that is `stored` for its role.
Result<bool> exchange_password(LoginAttempt& attempt, HbaMethod method, const std::string& stored) {
    if (method == HbaMethod::kPassword)
        return matches_password(stored, attempt.asked.user, TRY(attempt.ask_for_password()));
    if (method == HbaMethod::kMd5 && is_md5_password(stored)) return exchange_md5(attempt, stored);
    return exchange_scram(attempt, stored);
}

std::string system_user_name(std::uint32_t user_id) {
    char buffer[4096];
    passwd entry{};
    passwd* found = nullptr;
    if (getpwuid_r(user_id, &entry, buffer, sizeof(buffer), &found) != 0 || !found) return "";
    return entry.pw_name;
}

/// Without a map, the owner of the data directory may also log in as postgres.
Result<std::string> authenticate_peer(LoginAttempt& attempt, const HbaRule& rule) {
    const std::uint32_t user_id = attempt.peer.address().user_id;
    std::string name = system_user_name(user_id);
    if (!rule.map.empty() || user_id != attempt.shared.options.owner_user_id ||
        attempt.asked.user != "postgres")
        TRY(attempt.check_mapped(rule.map, name, "Peer"));
    return name;
}

Status check_client_certificate(LoginAttempt& attempt, const HbaRule& rule) {
    if (attempt.shared.options.client_authority_file.empty())
        return Error(SqlState::kConfigFileError,
                     "client certificates can only be checked if a root certificate store is "
                     "available")
            .hint("Start the server with --client-ca.");
    const TlsSession& tls = *attempt.peer.tls();
    if (!tls.is_peer_verified())
        return Error(SqlState::kInvalidAuthorizationSpecification,
                     "connection requires a valid client certificate");
    if (rule.certificate == ClientCertificate::kAny) return {};
    return attempt.check_mapped(
        rule.map,
        rule.certificate_name == "DN" ? tls.peer_distinguished_name() : tls.peer().common_name,
        "certificate");
}

/// Asks for the password, and lets the external `service` check it by calling `check` on another thread.
template <class Check>
Result<std::string> authenticate_externally(LoginAttempt& attempt, const char* service,
                                            Check check) {
    static LoginCalls calls(service);  // one for each type of `check`
    const std::string& user = attempt.asked.user;
    const std::string password = TRY(attempt.ask_for_password());
    // The response time of the service would show a throttled client whether its guess is right.
    if (Status admitted = attempt.admit({}); !admitted.ok()) {
        attempt.is_settled = true;
        return admitted.take_error();
    }
    Status checked = calls.run(attempt.peer.login_token(), std::bind_front(check, user, password));
    if (checked.ok()) return user;
    if (is_unfinished_call(checked.error())) return checked.take_error();
    attempt.shared.log(Severity::kLog, std::string(checked.error().message()));
    return external_rejection(service, user, checked.error());
}

Result<std::string> authenticate_pam(LoginAttempt& attempt, const PamOptions& options) {
    const PeerAddress& address = attempt.peer.address();
    std::string host;
    if (!address.is_local && options.use_host_name == "1") host = TRY(attempt.host_name());
    if (!address.is_local && host.empty()) host = address.text;
    return authenticate_externally(
        attempt, "PAM",
        [service = options.service, host](const std::string& user, const std::string& password) {
            return check_pam_password(service, host, user, password);
        });
}

/// Runs the part of a method that does not need the role. Returns the name that the method has verified.
Result<std::string> identify_client(LoginAttempt& attempt, const HbaRule& rule) {
    using Text = const std::string&;
    switch (rule.method) {
        case HbaMethod::kPeer:
            return authenticate_peer(attempt, rule);
        case HbaMethod::kCertificate:
            return attempt.peer.tls()->peer_distinguished_name();
        case HbaMethod::kLdap:
            return authenticate_externally(attempt, "LDAP",
                                           [options = rule.ldap](Text user, Text password) {
                                               return check_ldap_password(options, user, password);
                                           });
        case HbaMethod::kRadius:
            return authenticate_externally(
                attempt, "RADIUS", [options = rule.radius](Text user, Text password) {
                    return check_radius_password(options, user, password);
                });
        case HbaMethod::kPam:
            return authenticate_pam(attempt, rule.pam);
        case HbaMethod::kGss:
            return authenticate_gss(attempt, rule);
        case HbaMethod::kOAuth:
            return authenticate_oauth(attempt, rule);
        case HbaMethod::kTrust:
        case HbaMethod::kScram:
        case HbaMethod::kPassword:
        case HbaMethod::kMd5:
            return attempt.asked.user;
        case HbaMethod::kReject:
            break;
    }
    return attempt.rejection("client");
}

Result<std::string> run_hba_method(LoginAttempt& attempt, const HbaRule& rule) {
    const std::string& user = attempt.asked.user;
    if (rule.certificate != ClientCertificate::kNone) TRY(check_client_certificate(attempt, rule));
    const std::string identity = TRY(identify_client(attempt, rule));
    const std::optional<std::string> stored =
        TRY(attempt.shared.backend.password_verifier(attempt.asked));
    attempt.peer.channel().return_to_io_thread();
    if (uses_stored_password(rule.method) &&
        !TRY(exchange_password(attempt, rule.method, stored.value_or(""))))
        return error(SqlState::kInvalidPassword, "password authentication failed for user \"{}\"",
                     user);
    if (!stored)
        return error(SqlState::kInvalidAuthorizationSpecification, "role \"{}\" does not exist",
                     user);
    if (rule.method == HbaMethod::kTrust) return std::string();
    return fmt::format("{}:{}", kHbaMethodNames[static_cast<int>(rule.method)], identity);
}

}  // namespace

Result<std::string> authenticate(Peer& peer, WireShared& shared, const SessionOptions& asked) {
    LoginAttempt attempt(peer, shared, asked);
    Result<const HbaRule*> rule = attempt.find_rule();
    Result<std::string> identity =
        rule.ok() ? run_hba_method(attempt, **rule) : Result<std::string>(rule.take_error());
    if (!identity.ok() && attempt.is_settled) return identity;
    // Wrong passwords must not lock out a method that cannot be guessed, or another user of the Unix socket.
    if (identity.ok() && !uses_stored_password((*rule)->method) &&
        !uses_external_password((*rule)->method))
        return identity;
    TRY(attempt.admit(identity.ok() ? Status() : Status(identity.error().clone())));
    peer.channel().output() += attempt.last_message;
    return identity;
}

}  // namespace aerolith
