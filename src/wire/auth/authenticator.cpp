#include "wire/auth/authenticator.h"

#include <pwd.h>
#include <unistd.h>

#include "runtime/blocking.h"
#include "security/hash.h"
#include "security/md5_password.h"
#include "security/scram.h"
#include "security/secure_random.h"
#include "security/tls.h"
#include "wire/auth/hba.h"
#include "wire/peer.h"
#include "wire/protocol/message_reader.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

namespace {

constexpr std::string_view kMechanism = "SCRAM-SHA-256";
constexpr std::string_view kPlusMechanism = "SCRAM-SHA-256-PLUS";
enum AuthenticationCode : std::int32_t {
    kCleartextPassword = 3,
    kMd5Password = 5,
    kSasl = 10,
    kSaslContinue = 11,
    kSaslFinal = 12
};

void offer(Peer& peer) {
    MessageWriter message(peer.channel().output(), 'R');
    message.int32(kSasl);
    if (peer.tls()) message.text(kPlusMechanism);
    message.text(kMechanism).byte('\0');
}

/// Returns the body of the client's next message. Fails with 08006 if the client disconnects instead of answering, as
/// psql does to prompt for a password.
Result<std::string> next_response(Peer& peer) {
    auto frame = TRY(peer.channel().wait_frame(nullptr));
    if (!frame)
        return Error(SqlState::kConnectionFailure, "client disconnected during authentication");
    return std::string(frame->body);
}

struct InitialResponse {
    bool plus = false;
    std::string data;
};

/// If the client omits the initial response, it is requested with an empty challenge.
Result<InitialResponse> read_initial(Peer& peer) {
    std::string response = TRY(next_response(peer));
    MessageReader body(response);
    std::string_view mechanism = TRY(body.text());
    bool plus = peer.tls() && mechanism == kPlusMechanism;
    if (!plus && mechanism != kMechanism) {
        return Error(SqlState::kProtocolViolation,
                     "client selected an invalid SASL authentication mechanism");
    }
    std::int32_t length = TRY(body.int32());
    if (length < 0) {
        MessageWriter(peer.channel().output(), 'R').int32(kSaslContinue);
        return InitialResponse{plus, TRY(next_response(peer))};
    }
    std::string_view data = TRY(body.bytes(static_cast<std::size_t>(length)));
    TRY(body.finish());
    return InitialResponse{plus, std::string(data)};
}

/// Runs the SCRAM-SHA-256 SASL exchange. Returns false if the password is wrong. An unknown role, or one without a
/// SCRAM verifier, goes through the same messages and fails at the end, so that clients cannot learn which roles exist.
/// The caller must send `last_message` if it admits the client: that message reveals that the password is right.
Result<bool> exchange_scram(Peer& peer, std::string_view user, const std::string& verifier_text,
                            std::string_view mock_secret, std::string& last_message) {
    auto verifier = ScramVerifier::parse(verifier_text);
    offer(peer);
    InitialResponse initial = TRY(read_initial(peer));
    ScramServer scram(verifier ? *verifier : ScramVerifier::mock(user, mock_secret),
                      {.channel_binding = peer.tls() ? peer.tls()->context().channel_binding() : "",
                       .plus = initial.plus});
    std::string challenge = TRY(scram.accept_first(initial.data));
    MessageWriter(peer.channel().output(), 'R').int32(kSaslContinue).bytes(challenge);
    std::string response = TRY(next_response(peer));
    if (!TRY(scram.accept_final(response)) || !verifier) return false;
    MessageWriter(last_message, 'R').int32(kSaslFinal).bytes(scram.final_message());
    return true;
}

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
    const std::string response = TRY(next_response(peer));
    return std::string(TRY(MessageReader(response).text()));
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

Status authenticate_password(Peer& peer, std::string_view stored, std::string_view user) {
    const std::string password = TRY(ask_for_password(peer));
    if (matches_password(stored, user, password)) return {};
    return password_failed(user);
}

Status authenticate_md5(Peer& peer, std::string_view stored, std::string_view user) {
    const std::string salt = secure_random_bytes(4);
    MessageWriter(peer.channel().output(), 'R').int32(kMd5Password).bytes(salt);
    const std::string response = TRY(next_response(peer));
    MessageReader body(response);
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
    if (method == HbaMethod::kTrust) return {};
    if (method == HbaMethod::kPeer) return "peer:" + system_user_name(peer.address().user_id);
    if (method == HbaMethod::kCertificate) return "cert:CN=" + user;
    return fmt::format("{}:{}", kHbaMethodNames[static_cast<int>(method)], user);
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
    const std::optional<std::string> stored = TRY(shared.backend.password_verifier(asked));
    const std::string verifier = stored.value_or("");
    peer.channel().return_to_io_thread();
    if (rule->method == HbaMethod::kPassword) TRY(authenticate_password(peer, verifier, user));
    if (rule->method == HbaMethod::kMd5 && is_md5_password(verifier)) {
        TRY(authenticate_md5(peer, verifier, user));
    } else if (rule->method == HbaMethod::kScram || rule->method == HbaMethod::kMd5) {
        if (!TRY(exchange_scram(peer, user, verifier, shared.mock_secret, attempt.last_message)))
            return password_failed(user);
    }
    if (!stored) return refused(fmt::format("role \"{}\" does not exist", user));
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
