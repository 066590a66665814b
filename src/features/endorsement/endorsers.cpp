#include "features/endorsement/endorsers.h"

#include "common/clip_text.h"
#include "features/endorsement/repetition.h"
#include "runtime/blocking.h"
#include "runtime/failpoint.h"
#include "runtime/fiber.h"
#include "runtime/timeout_scale.h"
#include "txn/byzantine/node_organizations.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// The reasons for which members have not endorsed a transaction.
class EndorsementRefusals {
  public:
    void add(RaftNode node, const Error& reason) {
        using enum SqlState;
        const SqlState state = reason.state();
        details_ += fmt::format("{}Node {}: {}.", details_.empty() ? "" : "\n", node,
                                clip_text(reason.message(), 500));
        if (state != kSerializationFailure && state != kInsufficientPrivilege &&
            state != kFeatureNotSupported && state != kObjectNotInPrerequisiteState)
            return;
        ++definite_;
        // A faulty node must not turn a conflict into an error that the client does not retry.
        if (state_ != kSerializationFailure) state_ = state;
    }
    /// Returns whether an honest node has refused, if at most `faults` are faulty.
    bool is_final(std::size_t faults) const { return definite_ > faults; }

    Error to_error(std::size_t faults) const {
        if (state_ == SqlState::kSerializationFailure)
            return Error(state_,
                         "could not serialize access because other nodes did not get the same "
                         "writes to endorsed tables")
                .detail(details_)
                .hint("The transaction might succeed if retried.");
        if (!is_final(faults))
            return Error(SqlState::kCannotConnectNow,
                         "could not commit because too few nodes have endorsed the transaction")
                .detail(details_)
                .hint("Check the members in aerolith.nodes, and retry the transaction.");
        Error refused(state_, "other nodes have refused to endorse the transaction");
        refused.diagnostic().detail = details_;
        if (state_ == SqlState::kFeatureNotSupported)
            refused.diagnostic().hint =
                "The writes must not depend on the node, the session, the order of rows without "
                "ORDER BY, or an earlier statement that cannot be repeated.";
        return refused;
    }

  private:
    std::string details_;
    std::size_t definite_ = 0;
    SqlState state_ = SqlState::kCannotConnectNow;
};

/// Checks a reply as the replicas will, so that another node can be asked in time.
Result<Endorsement> accept_endorsement(Result<std::string> reply, RaftNode node, Oid database,
                                       Timestamp asked_at, const EndorsedCommit& commit,
                                       MvccStore& store) {
    const Endorsement endorsement = TRY(decode_fields<Endorsement>(TRY(std::move(reply))));
    const std::int64_t needed_until =
        system_clock().wall_micros() + std::chrono::microseconds(kEndorsementLimit / 6).count();
    if (endorsement.node != node || endorsement.database != database ||
        endorsement.snapshot < asked_at || endorsement.expires < needed_until ||
        !TRY(endorsement.is_genuine(commit, store)))
        return Error(SqlState::kProtocolViolation, "its endorsement is not valid");
    if (!TRY(endorsement.has_current_reads(store)))
        return Error(SqlState::kSerializationFailure, "rows that it has read have changed since");
    return endorsement;
}

Result<std::string> endorse_message(RaftNode gateway, std::string_view message,
                                    Instance::Parts& node) {
    Ed25519Signature signature{};
    const std::string_view encoded = message.substr(std::min(message.size(), signature.size()));
    message.copy(reinterpret_cast<char*>(signature.data()), signature.size());
    const std::optional<PublicKey> key = TRY(read_member_key(node.storage->store(), gateway));
    if (!key || !is_signed_by(*key, signed_bytes_of_request(encoded), signature))
        return Error(SqlState::kProtocolViolation, "the gateway has not signed its request");
    const EndorsementRequest request = TRY(decode_fields<EndorsementRequest>(encoded));
    // Otherwise a node could run statements here as the roles of another.
    if (request.gateway != gateway)
        return Error(SqlState::kProtocolViolation, "the request names another gateway");
    Endorsement endorsement = TRY(repeat_and_endorse(request, node));
    if (is_failpoint_armed("lie.false_endorsement")) endorsement.signature[0] ^= 1;
    return encode_fields(endorsement);
}

}  // namespace

Result<std::vector<RaftNode>> Endorsers::candidates(RaftNode self) {
    MvccStore& store = node_.storage->store();
    const NodeOrganizations organizations = TRY(read_node_organizations(store));
    std::set<RaftNode> members = TRY(read_member_ids(store));
    members.erase(self);
    std::vector<std::tuple<bool, bool, bool, std::size_t, RaftNode>> ranked;
    const PeerNetwork& network = node_.storage->cluster()->network();
    for (const RaftNode node : members)
        ranked.emplace_back(
            !network.is_responsive(node), false,
            organization_of_node(node, organizations) == organization_of_node(self, organizations),
            ranked.size(), node);
    std::unique_lock lock(mutex_);
    ++turn_;
    for (auto& [is_silent, is_avoided, is_colleague, turn, node] : ranked) {
        is_avoided = avoided_until_.contains(node) && !avoided_until_.at(node).passed();
        turn = (turn + turn_) % ranked.size();
    }
    lock.unlock();
    std::ranges::sort(ranked);
    std::vector<RaftNode> nodes;
    for (const auto& each : ranked) nodes.push_back(std::get<4>(each));
    return nodes;
}

Result<std::vector<Endorsement>> Endorsers::collect(const EndorsementRequest& request,
                                                    const EndorsedCommit& commit,
                                                    CancelToken& cancel) {
    constexpr std::chrono::seconds kAvoidance{10};
    ClusterNode& cluster = *node_.storage->cluster();
    MvccStore& store = node_.storage->store();
    const std::size_t required = TRY(required_endorsements(store));
    std::string body = encode_fields(request);
    const Ed25519Signature signature =
        cluster.replica().signing().signatures->sign(signed_bytes_of_request(body));
    body.insert(0, reinterpret_cast<const char*>(signature.data()), signature.size());
    const std::string message = kEndorsementService.request(body);

    const std::vector<RaftNode> nodes = TRY(candidates(request.gateway));
    std::vector<Endorsement> endorsements;
    std::vector<RaftNode> failed;
    EndorsementRefusals refusals;
    for (auto next = nodes.begin(); endorsements.size() < required;) {
        if (next == nodes.end() || refusals.is_final(required)) return refusals.to_error(required);
        auto asked = next;
        std::vector<PeerNetwork::Request> calls;
        while (next != nodes.end() && endorsements.size() + calls.size() < required)
            calls.push_back({*next++, message});
        const Timestamp asked_at = node_.storage->transactions().visible();
        for (Result<std::string>& reply : cluster.network().call_all(
                 PeerService::kSessions, std::move(calls),
                 Deadline::after(std::chrono::milliseconds(request.timeout_ms)), &cancel)) {
            const RaftNode node = *asked++;
            Result<Endorsement> endorsement = accept_endorsement(
                std::move(reply), node, request.database, asked_at, commit, store);
            if (endorsement.ok()) {
                endorsements.push_back(std::move(*endorsement));
            } else {
                refusals.add(node, endorsement.error());
                failed.push_back(node);
            }
        }
        TRY(cancel.check());
    }
    const std::lock_guard lock(mutex_);
    for (const RaftNode node : failed)
        avoided_until_.insert_or_assign(node, Deadline::after(kAvoidance * failure_timeout_scale));
    return endorsements;
}

Result<std::string> Endorsers::serve(RaftNode gateway, std::string_view message,
                                     Instance::Parts& node) {
    Endorsers* self = nullptr;
    // Other holders of the mutex can be slow, and this is a thread of the network.
    if (const std::unique_lock lock(node.open_mutex, std::try_to_lock); lock) {
        self = accepting(node, gateway);
    } else {
        run_blocking(nullptr, [&](std::atomic<bool>&) {
            const std::lock_guard waited(node.open_mutex);
            self = accepting(node, gateway);
        });
    }
    if (!self) return Error(SqlState::kCannotConnectNow, "the node is busy, starting or stopping");
    Fiber& fiber = *Fiber::current();
    FiberExecutor& home = fiber.executor();
    fiber.move_to(*node.workers);
    Result<std::string> reply = endorse_message(gateway, message, node);
    fiber.move_to(home);
    const std::lock_guard lock(self->mutex_);
    if (--self->running_.at(gateway) == 0) self->running_.erase(gateway);
    self->has_ended_.notify_all();
    return reply;
}

Endorsers* Endorsers::accepting(Instance::Parts& node, RaftNode gateway) {
    if (!node.is_open) return nullptr;
    Endorsers& self = node.feature<Endorsers>();
    const std::lock_guard lock(self.mutex_);
    if (self.is_stopped_ || self.running_[gateway] >= node.options.max_connections) return nullptr;
    ++self.running_[gateway];
    return &self;
}

void Endorsers::stop() {
    std::unique_lock lock(mutex_);
    is_stopped_ = true;
    has_ended_.wait(lock, [this] { return running_.empty(); });
}

}  // namespace aerolith
