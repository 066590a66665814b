#include "wire/auth/login_attempt.h"

#include "wire/protocol/message_reader.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

/// Reads the roles only when a rule or map needs them.
MembershipTest LoginAttempt::membership_test() {
    return [this](std::string_view group) -> Result<bool> {
        if (!memberships_) {
            memberships_ = TRY(shared.backend.memberships(asked));
            peer.channel().return_to_io_thread();
        }
        return memberships_(group);
    };
}

Result<std::string> LoginAttempt::host_name() {
    if (!host_name_) host_name_ = TRY(look_up_host_name(peer.address().bytes, peer.login_token()));
    return *host_name_;
}

Result<const HbaRule*> LoginAttempt::find_rule() {
    const HbaRule* rule = TRY(rules_->find({.is_local = peer.address().is_local,
                                            .is_encrypted = peer.tls() != nullptr,
                                            .address = peer.address().bytes,
                                            .database = asked.database,
                                            .user = asked.user,
                                            .is_member = membership_test(),
                                            .host_name = [this] { return host_name(); }}));
    if (rule && rule->method != HbaMethod::kReject) return rule;
    return error(SqlState::kInvalidAuthorizationSpecification,
                 "{} host \"{}\", user \"{}\", database \"{}\", {}",
                 rule ? "pg_hba.conf rejects connection for" : "no pg_hba.conf entry for",
                 peer.address().text, asked.user, asked.database,
                 peer.tls() ? "SSL encryption" : "no encryption");
}

Result<bool> LoginAttempt::is_mapped(std::string_view map, std::string_view system_user) {
    return rules_->maps.allows(map, system_user, asked.user, membership_test());
}

Status LoginAttempt::check_mapped(std::string_view map, std::string_view system_user,
                                  std::string_view method) {
    if (TRY(is_mapped(map, system_user))) return {};
    return rejection(
        method,
        map.empty()
            ? fmt::format("provided user name ({}) and authenticated user name ({}) do not match",
                          asked.user, system_user)
            : fmt::format("no match in usermap \"{}\" for user \"{}\" authenticated as \"{}\"", map,
                          asked.user, system_user));
}

void LoginAttempt::request(AuthenticationCode code, std::string_view data) {
    MessageWriter(peer.channel().output(), 'R').int32(static_cast<std::int32_t>(code)).bytes(data);
}

Result<std::string> LoginAttempt::next_response() {
    auto frame = TRY(peer.channel().wait_frame(nullptr));
    if (!frame)
        return Error(SqlState::kConnectionFailure, "client disconnected during authentication");
    return std::string(frame->body);
}

Result<std::string> LoginAttempt::ask_for_password() {
    request(AuthenticationCode::kCleartextPassword);
    const std::string response = TRY(next_response());
    return std::string(TRY(MessageReader(response).text()));
}

Result<SaslInitialResponse> LoginAttempt::begin_sasl(
    const std::vector<std::string_view>& mechanisms) {
    std::string names;
    for (const std::string_view name : mechanisms) names.append(name).push_back('\0');
    request(AuthenticationCode::kSasl, names + '\0');
    const std::string response = TRY(next_response());
    MessageReader body(response);
    SaslInitialResponse initial{std::string(TRY(body.text()))};
    if (std::ranges::count(mechanisms, initial.mechanism) == 0)
        return Error(SqlState::kProtocolViolation,
                     "client selected an invalid SASL authentication mechanism");
    if (const std::int32_t length = TRY(body.int32()); length >= 0) {
        initial.data = TRY(body.bytes(static_cast<std::size_t>(length)));
        TRY(body.finish());
    } else {
        request(AuthenticationCode::kSaslContinue);  // an empty challenge requests the data
        initial.data = TRY(next_response());
    }
    return initial;
}

Status LoginAttempt::admit(Status outcome) {
    SessionOptions origin = asked;
    origin.server_port = peer.address().server_port;
    if (peer.address().is_local)
        origin.client_address += fmt::format(" uid {}", peer.address().user_id);
    outcome = shared.backend.admit(origin, std::move(outcome));
    peer.channel().return_to_io_thread();
    return outcome;
}

Error LoginAttempt::rejection(std::string_view method, std::string_view reason) const {
    if (!reason.empty()) shared.log(Severity::kLog, std::string(reason));
    return error(SqlState::kInvalidAuthorizationSpecification,
                 "{} authentication failed for user \"{}\"", method, asked.user);
}

}  // namespace aerolith
