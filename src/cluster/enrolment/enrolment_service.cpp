#include "cluster/enrolment/enrolment_service.h"

#include "cluster/commands/set_enrolment.h"
#include "cluster/rpc/tls_peer_network.h"
#include "runtime/timeout_scale.h"
#include "security/cluster_certificate.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kTokenChangeLimit{10};
constexpr std::chrono::milliseconds kTokenRetryDelay{20};
constexpr std::size_t kMaxJoinTokens = 1000;
/// How long an expired token stays listed, so that its refusal can name the reason.
constexpr std::int64_t kExpiredTokenMicros = std::int64_t{7} * 86400 * 1'000'000;

Error enrolment_not_ready() {
    return Error(SqlState::kCannotConnectNow, "the cluster has no leader that is ready");
}

Error holds_no_authority() {
    return Error(SqlState::kObjectNotInPrerequisiteState,
                 "the cluster does not use join tokens: it does not hold the key of its "
                 "certificate authority")
        .hint("Give it the key with `aerolith cluster token --ca DIRECTORY`.");
}

Error token_refused(std::string why) {
    return Error(SqlState::kInvalidAuthorizationSpecification, std::move(why))
        .hint("Create a token with `aerolith cluster token`.");
}

}  // namespace

void EnrolmentService::start() {
    // The second call loads the certificate that the first has renewed.
    renewal_.run();
    renewal_.run();
    const auto interval = std::chrono::milliseconds(host_.configuration.join.empty() ? 1000 : 200);
    service_ = host_.runtime.scheduler.start_service({"enrolment", {}, interval}, [this] {
        renewal_.run();
        // The next round retries after a failure.
        if (const Result<bool> founds = finish_founding(); founds.ok() && !*founds)
            (void)directory_.run(is_stopping_);
        return false;
    });
}

void EnrolmentService::stop() {
    is_stopping_ = true;
    service_.reset();
}

Result<bool> EnrolmentService::finish_founding() {
    Disk& disk = host_.runtime.disk;
    const std::string file = host_.identity.founding_file();
    if (!host_.configuration.founder || !TRY(disk.exists(file))) return false;
    CancelToken never;
    const auto first = [&](Record& record) -> Status {
        if (!record) record = TRY(decode_fields<EnrolmentRecord>(TRY(disk.read_file(file))));
        return {};
    };
    if (!TRY(read_enrolment(host_.store)) && !update(first, never).ok()) return true;
    TRY(disk.remove(file));
    return false;
}

Status EnrolmentService::check_mode() const {
    const std::optional<ReplicationModeChange> next = TRY(read_mode_change(host_.store));
    if (host_.system.replication() != ReplicationMode::kByzantine &&
        !(next && next->mode == ReplicationMode::kByzantine))
        return {};
    return not_supported("joining by token in byzantine mode")
        .detail("A node that held the key of the certificate authority could forge proofs.")
        .hint("Set up the node with `aerolith cluster join`, and have the operators approve it.");
}

Result<CertificatePair> EnrolmentService::authority_with(std::string key_pem) const {
    return CertificatePair{TRY(host_.runtime.disk.read_file(host_.identity.authority_file())),
                           std::move(key_pem)};
}

Result<std::vector<JoinToken>> EnrolmentService::tokens() const {
    return TRY(read_enrolment(host_.store)).value_or(EnrolmentRecord()).tokens;
}

Result<std::string> EnrolmentService::create_token(std::int64_t expires_at, std::uint32_t uses,
                                                   CancelToken& cancel) {
    const std::string token = JoinSecret::generate();
    JoinToken stored = TRY(JoinSecret::derive(token)).stored();
    stored.created_at = host_.runtime.clock.wall_micros();
    stored.expires_at = expires_at;
    stored.max_uses = uses;
    TRY(change(EnrolmentRequest::kCreate, encode_fields(stored), cancel));
    return token;
}

Status EnrolmentService::revoke_token(std::string_view id, CancelToken& cancel) {
    return change(EnrolmentRequest::kRevoke, id, cancel);
}

Status EnrolmentService::adopt_authority(std::string_view key_pem, CancelToken& cancel) {
    return change(EnrolmentRequest::kAdopt, key_pem, cancel);
}

Result<std::string> EnrolmentService::ask_leader(const std::string& request, CancelToken& cancel) {
    const RaftNode leader = host_.system.leadership().leader;
    if (leader == 0) return enrolment_not_ready();
    if (leader == host_.system.self()) return called(leader, request, cancel);
    return host_.network.call(leader, PeerService::kEnrolment, request,
                              Deadline::after(kTokenChangeLimit * failure_timeout_scale), &cancel);
}

Status EnrolmentService::change(EnrolmentRequest kind, std::string_view body, CancelToken& cancel) {
    TRY(check_mode());  // here too, so that a faulty leader never receives the CA's key
    const Deadline deadline = Deadline::after(kTokenChangeLimit * failure_timeout_scale);
    for (;; TRY(pause_for(kTokenRetryDelay, &cancel))) {
        Result<std::string> answer = ask_leader(encode_fields(kind).append(body), cancel);
        if (answer.ok()) {
            const auto index = TRY(decode_fields<RaftIndex>(*answer));
            while (host_.system.applied_index() < index && !deadline.passed())
                TRY(pause_for(kTokenRetryDelay, &cancel));
            return {};
        }
        const SqlState state = answer.error().state();
        if (deadline.passed() ||
            (state != SqlState::kCannotConnectNow && state != SqlState::kConnectionFailure))
            return answer.take_error();
    }
}

Result<std::string> EnrolmentService::called(RaftNode from, std::string_view request,
                                             CancelToken& cancel) {
    if (from == 0) {
        TRY(check_mode());
        return ask_leader(encode_fields(EnrolmentRequest::kJoin).append(request), cancel);
    }
    ByteReader reader(request);
    const auto kind = TRY(reader.get<EnrolmentRequest>());
    if (kind == EnrolmentRequest::kDirectory) return directory_.answer();
    TRY(check_mode());
    if (kind == EnrolmentRequest::kJoin) return enrol(reader.rest(), cancel);
    const std::string_view body = reader.rest();
    TRY(update([&](Record& record) { return edit(record, kind, body); }, cancel));
    return encode_fields(host_.system.applied_index());
}

/// The entry replaces the whole record, so it must follow the state that was read: in the same term, and after the
/// previous update has been decided.
Status EnrolmentService::update(const std::function<Status(Record&)>& edit, CancelToken& cancel) {
    const auto run = [&]() -> Status {
        const Leadership leadership = host_.system.leadership();
        // A founder must first record the cluster version and its own membership.
        if (leadership.leader != host_.system.self() ||
            (last_update_ && !last_update_->is_decided()) ||
            !TRY(read_member_key(host_.store, leadership.leader)))
            return enrolment_not_ready();
        Record record = TRY(read_enrolment(host_.store));
        const std::string before = encode_fields(record);
        TRY(edit(record));
        if (encode_fields(record) == before) return {};
        last_update_.emplace(host_.system, encode_entry(SetEnrolment{encode_fields(*record)}),
                             ProposeOptions{.term = leadership.term});
        if (last_update_->await_or_fail(cancel).ok()) return {};
        TRY(cancel.check());
        return enrolment_not_ready();
    };
    if (is_updating_.exchange(true))
        return Error(SqlState::kCannotConnectNow, "another node is being enrolled");
    Status updated = run();
    is_updating_ = false;
    return updated;
}

/// Repeating a change has no further effect.
Status EnrolmentService::edit(Record& record, EnrolmentRequest kind, std::string_view body) const {
    if (kind == EnrolmentRequest::kAdopt) {
        const CertificatePair authority = TRY(authority_with(std::string(body)));
        TRY(certify_node_key(authority, host_.system.self(), host_.signatures.own_key(), 1));
        if (!record) record = EnrolmentRecord{authority.key_pem};
        return {};
    }
    if (!record) {
        if (TRY(host_.runtime.disk.exists(host_.identity.founding_file())))
            return enrolment_not_ready();
        return holds_no_authority();
    }
    std::vector<JoinToken>& tokens = record->tokens;
    if (kind == EnrolmentRequest::kRevoke) {
        if (std::erase_if(tokens, [&](const JoinToken& each) { return each.id() == body; }) > 0)
            return {};
        return Error(SqlState::kUndefinedObject, "the join token does not exist")
            .hint("Pass an id from aerolith.join_tokens, not the token itself.");
    }
    if (kind != EnrolmentRequest::kCreate) return FieldReader::corrupt();
    JoinToken token = TRY(decode_fields<JoinToken>(body));
    if (std::ranges::count(tokens, token.id(), &JoinToken::id) > 0) return {};
    const std::int64_t forgotten = host_.runtime.clock.wall_micros() - kExpiredTokenMicros;
    std::erase_if(tokens, [&](const JoinToken& each) {
        return each.expires_at != 0 && each.expires_at < forgotten;
    });
    if (tokens.size() >= kMaxJoinTokens)
        return error(SqlState::kProgramLimitExceeded, "a cluster can have at most {} join tokens",
                     kMaxJoinTokens)
            .hint("Revoke tokens with aerolith.revoke_join_token().");
    tokens.push_back(std::move(token));
    return {};
}

Result<RaftNode> EnrolmentService::assign_number(EnrolmentRecord& record, JoinToken& token,
                                                 const JoinRequest& request) const {
    if (request.has_data)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "the data directory of the new node holds a standalone database")
            .hint("Start the node with an empty data directory.");
    for (const EnrolledNode& each : token.nodes) {
        if (each.key.bytes != request.key.bytes) continue;
        if (!TRY(host_.membership.was_removed(each.node))) return each.node;
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "node {} has been removed from the cluster", each.node)
            .hint("Start the node with an empty data directory.");
    }
    if (token.expires_at != 0 && token.expires_at <= host_.runtime.clock.wall_micros())
        return token_refused("the token has expired");
    if (token.max_uses != 0 && token.nodes.size() >= token.max_uses)
        return token_refused("the token has been used up");
    for (const auto& [node, key] : TRY(read_member_keys(host_.store)))
        record.last_node = std::max(record.last_node, node);
    token.nodes.push_back({++record.last_node, request.key});
    return record.last_node;
}

Result<std::string> EnrolmentService::enrol(std::string_view request, CancelToken& cancel) {
    const std::string_view binding = request.substr(0, kTlsBindingBytes);
    const auto signed_request =
        TRY(decode_fields<SignedJoinRequest>(request.substr(binding.size())));
    const auto find_token = [&](EnrolmentRecord& record) -> Result<JoinToken*> {
        const auto found =
            std::ranges::find(record.tokens, signed_request.token_id, &JoinToken::id);
        if (found == record.tokens.end()) return token_refused("the token is wrong or was revoked");
        return &*found;
    };
    // The caller is authenticated before the update, so that a stranger cannot delay the updates of others. The founding
    // file is removed after the record is stored.
    if (host_.system.leadership().leader != host_.system.self() ||
        TRY(host_.runtime.disk.exists(host_.identity.founding_file())))
        return enrolment_not_ready();
    Record current = TRY(read_enrolment(host_.store));
    if (!current) return holds_no_authority();
    const JoinToken& token = *TRY(find_token(*current));
    const JoinRequest asked = TRY(signed_request.verify(token, binding));

    RaftNode node = 0;
    const auto use_token = [&](Record& record) -> Status {
        if (!record) return enrolment_not_ready();
        node = TRY(assign_number(*record, *TRY(find_token(*record)), asked));
        return {};
    };
    TRY(update(use_token, cancel));
    const CertificatePair authority = TRY(authority_with(current->authority_key_pem));
    NodeAdmission admission{
        authority.certificate_pem,
        TRY(certify_node_key(authority, node, asked.key.bytes, kNodeCertificateDays)),
        host_.configuration.replication};
    for (const auto& [member, address] : TRY(host_.membership.members()))
        if (member != node) admission.members.push_back({member, to_string(address)});
    admission.keys = TRY(directory_.member_keys());
    host_.log(Severity::kLog, fmt::format("enrolled node {} with join token {}", node, token.id()));
    return JoinReply{.admission = std::move(admission)}.seal(token, binding);
}

}  // namespace aerolith
