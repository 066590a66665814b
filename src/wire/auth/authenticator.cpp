#include "wire/auth/authenticator.h"

#include <pwd.h>
#include <unistd.h>

#include "runtime/blocking.h"
#include "security/hash.h"
#include "security/md5_password.h"
#include "security/secure_random.h"
#include "security/tls.h"
#include "wire/auth/hba.h"
#include "wire/auth/scram_exchange.h"
#include "wire/protocol/message_reader.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

namespace {

constexpr std::int32_t kCleartextPassword = 3, kMd5Password = 5;

Error refused(std::string message) {
    return Error(SqlState::kInvalidAuthorizationSpecification, std::move(message));
}

std::string system_user_name(std::uint32_t user_id) {
    char buffer[4096];
    passwd entry{};
    passwd* found = nullptr;
    if (getpwuid_r(user_id, &entry, buffer, sizeof(buffer), &found) != 0 || !found) return "";
    return entry.pw_name;
}

/// The owner of the data directory may log in as postgres. Any user may log in as the role with the same name.
Status authenticate_peer(const Peer& peer, const WireShared& shared, std::string_view user) {
    std::uint32_t user_id = peer.address().user_id;
    if (user_id == shared.options.owner_user_id && user == "postgres") return {};
    if (system_user_name(user_id) == user) return {};
    return refused(fmt::format("Peer authentication failed for user \"{}\"", user));
}

Error password_failed(std::string_view user) {
    return error(SqlState::kInvalidPassword, "password authentication failed for user \"{}\"",
                 user);
}

Result<std::string> ask_for_password(Peer& peer) {
    MessageWriter(peer.channel().output(), 'R').int32(kCleartextPassword);
    auto frame = TRY(peer.channel().wait_frame(nullptr));
    if (!frame) return peer_gone();
    MessageReader body(frame->body);
    return std::string(TRY(body.text()));
}

Status authenticate_ldap(Peer& peer, const WireShared& shared, const LdapOptions& options,
                         const std::string& user) {
    const std::string password = TRY(ask_for_password(peer));
    Status checked;
    run_blocking(nullptr, [&](std::atomic<bool>&) {
        checked = check_ldap_password(options, user, password);
    });
    peer.channel().return_to_io_thread();
    if (checked.ok()) return {};
    shared.log(Severity::kLog, std::string(checked.error().message()));
    return ldap_rejection(user, checked.error());
}

Status authenticate_certificate(Peer& peer, const WireShared& shared, ClientCertificate wanted,
                                std::string_view user) {
    if (shared.options.client_authority_file.empty())
        return Error(SqlState::kConfigFileError,
                     "client certificates can only be checked if a root certificate store is "
                     "available")
            .hint("Start the server with --client-ca.");
    if (!peer.tls()->is_peer_verified())
        return refused("connection requires a valid client certificate");
    if (wanted == ClientCertificate::kAny || peer.tls()->peer().common_name == user) return {};
    return refused(fmt::format("certificate authentication failed for user \"{}\"", user));
}

Status authenticate_password(Peer& peer, const std::optional<RoleCredentials>& role,
                             std::string_view user) {
    const std::string password = TRY(ask_for_password(peer));
    if (matches_password(role ? role->password_verifier : "", user, password)) return {};
    return password_failed(user);
}

Status authenticate_md5(Peer& peer, std::string_view stored, std::string_view user) {
    const std::string salt = secure_random_bytes(4);
    MessageWriter(peer.channel().output(), 'R').int32(kMd5Password).bytes(salt);
    auto frame = TRY(peer.channel().wait_frame(nullptr));
    if (!frame) return peer_gone();
    MessageReader body(frame->body);
    if (equal_secrets(TRY(body.text()), md5_password(stored.substr(3), salt))) return {};
    return password_failed(user);
}

Error no_rule(const Peer& peer, std::string_view user, std::string_view database, bool rejected) {
    return refused(fmt::format(
        "{} host \"{}\", user \"{}\", database \"{}\", {}",
        rejected ? "pg_hba.conf rejects connection for" : "no pg_hba.conf entry for",
        peer.address().text, user, database, peer.tls() ? "SSL encryption" : "no encryption"));
}

std::string authenticated_identity(HbaMethod method, const Peer& peer, const std::string& user) {
    switch (method) {
        case HbaMethod::kPeer:
            return "peer:" + system_user_name(peer.address().user_id);
        case HbaMethod::kScram:
            return "scram-sha-256:" + user;
        case HbaMethod::kMd5:
            return "md5:" + user;
        case HbaMethod::kPassword:
            return "password:" + user;
        case HbaMethod::kCertificate:
            return "cert:CN=" + user;
        case HbaMethod::kLdap:
            return "ldap:" + user;
        case HbaMethod::kTrust:
        case HbaMethod::kReject:
            break;
    }
    return {};
}

/// What run_hba_method() leaves for the admission of the client.
struct HbaAttempt {
    bool uses_password = false;
    std::string last_message;  ///< see exchange_scram()
};

Result<std::string> run_hba_method(Peer& peer, WireShared& shared, const SessionOptions& asked,
                                   HbaAttempt& attempt) {
    const std::string &user = asked.user, &database = asked.database;
    auto rules = shared.rules();
    const HbaRule* rule = rules->find({.is_local = peer.address().is_local,
                                       .is_encrypted = peer.tls() != nullptr,
                                       .address = peer.address().bytes,
                                       .database = database,
                                       .user = user});
    if (!rule || rule->method == HbaMethod::kReject)
        return no_rule(peer, user, database, rule != nullptr);
    attempt.uses_password = rule->method != HbaMethod::kTrust && rule->method != HbaMethod::kPeer &&
                            rule->method != HbaMethod::kCertificate;
    if (rule->method == HbaMethod::kPeer) TRY(authenticate_peer(peer, shared, user));
    if (rule->certificate != ClientCertificate::kNone)
        TRY(authenticate_certificate(peer, shared, rule->certificate, user));
    if (rule->method == HbaMethod::kLdap) TRY(authenticate_ldap(peer, shared, rule->ldap, user));
    std::optional<RoleCredentials> role = TRY(shared.backend.credentials(asked));
    peer.channel().return_to_io_thread();
    if (rule->method == HbaMethod::kPassword) TRY(authenticate_password(peer, role, user));
    if (rule->method == HbaMethod::kMd5 && role && is_md5_password(role->password_verifier)) {
        TRY(authenticate_md5(peer, role->password_verifier, user));
    } else if (rule->method == HbaMethod::kScram || rule->method == HbaMethod::kMd5) {
        std::string verifier = role ? role->password_verifier : "";
        if (!TRY(exchange_scram(peer, user, verifier, shared.mock_secret, attempt.last_message)))
            return password_failed(user);
    }
    if (!role) return refused(fmt::format("role \"{}\" does not exist", user));
    return authenticated_identity(rule->method, peer, user);
}

}  // namespace

Result<std::string> authenticate(Peer& peer, WireShared& shared, const SessionOptions& asked) {
    HbaAttempt attempt;
    Result<std::string> identity = run_hba_method(peer, shared, asked, attempt);
    // Wrong passwords must not lock out a method that cannot be guessed, or another user of the Unix socket.
    if (identity.ok() && !attempt.uses_password) return identity;
    SessionOptions origin = asked;
    origin.server_port = peer.address().server_port;
    if (peer.address().is_local)
        origin.client_address += fmt::format(" uid {}", peer.address().user_id);
    TRY(shared.backend.admit(origin, identity.ok() ? Status() : Status(identity.error().clone())));
    peer.channel().return_to_io_thread();
    peer.channel().output() += attempt.last_message;
    return identity;
}

}  // namespace aerolith
