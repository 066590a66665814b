#include "txn/groups/group_activation.h"

#include "cluster/shards/group_directory.h"
#include "common/mutex_held.h"
#include "txn/groups/commit_groups.h"
#include "txn/leader/activation_gate.h"
#include "txn/leader/leader_errors.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {

/// Returns the key of the row whose commit ends the transition. It is above all votes, so it is never deleted.
static std::string transition_end_key() {
    return system_vote_key("\xff");
}

Result<bool> has_transition_ended(MvccStore& store, Timestamp visible) {
    RowBuffer row;
    const MvccStore::Version version = TRY(store.latest(transition_end_key(), row));
    return version.found && version.commit <= visible;
}

GroupActivation::GroupActivation(CommitGroups& groups, std::uint32_t requested, Publish publish)
    : groups_(groups), host_(groups.host()), publish_(std::move(publish)), requested_(requested) {}

void GroupActivation::start() {
    const std::lock_guard lock(mutex_);
    is_running_ = true;
    if (is_active_) groups_.start();
    if (is_active_ || requested_ > 0) start_service();
}

void GroupActivation::start_service() {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(is_running_ && !service_);
    const auto interval = [this] {
        return std::chrono::milliseconds(requested_ > 0 || is_in_transition_ ? 100 : 60'000);
    };
    service_ = host_.runtime.scheduler.start_service(
        {"groups", {}, std::chrono::milliseconds(100), interval}, [this] {
            (void)step();  // the next round retries
            return false;
        });
}

void GroupActivation::stop() {
    stopping_.cancel(CancelReason::kShutdown);
    std::unique_lock lock(mutex_);
    is_running_ = false;
    std::unique_ptr<Service> service = std::move(service_);
    lock.unlock();
    service.reset();
    groups_.stop();
}

Status GroupActivation::follow_store() {
    const std::lock_guard lock(mutex_);
    if (is_active_ || TRY(stored_commit_groups(host_.store)) == 0) return {};
    is_active_ = true;
    host_.store.expect_unordered_commits();
    host_.locks.set_groups(groups_);
    publish_(groups_);
    // A transaction that gets its first row lock after this loop sees the groups, and acquires the lock there too.
    for (const GatewaySessionPtr& session : host_.locks.sessions()) {
        const std::lock_guard session_lock(session->mutex);
        session->is_early = !session->detached &&
                            (session->owner.row_lock_bytes() > 0 || !session->knows_all_locks());
    }
    if (!is_running_) return {};
    groups_.start();
    if (!service_) start_service();
    return {};
}

Status GroupActivation::request(std::uint32_t count, CancelToken& cancel) {
    const Reply reply = TRY(host_.system.ask(cancel, [&](const Leadership& leader) {
        return encode_request(ActivateGroupsRequest{host_.system.head(leader), count});
    }));
    return host_.system.await_reply(reply, cancel);
}

static bool is_early_session(const GatewaySession& session) {
    const std::lock_guard lock(session.mutex);
    return session.is_early;
}

bool GroupActivation::is_early(const LockOwner& owner) {
    const std::lock_guard lock(mutex_);  // waits for follow_store()
    DEBUG_ASSERT(is_active_);
    return is_early_session(GatewayLocks::session_of(owner));
}

bool GroupActivation::is_ready() {
    const std::lock_guard lock(mutex_);
    return is_active_ &&
           std::ranges::none_of(host_.locks.sessions(), [](const GatewaySessionPtr& session) {
               return is_early_session(*session);
           });
}

Status GroupActivation::protect_commit(LockOwner& owner, CancelToken& cancel) {
    if (!is_early(owner)) return {};
    const std::uint64_t replacements = host_.store.replacements();
    TRY(host_.locks.acquire(owner, LockManager::row_tag(transition_end_key()),
                            static_cast<std::uint8_t>(RowLockMode::kShare), WaitPolicy::kBlock,
                            cancel));
    if (!TRY(has_transition_ended(host_.store, {UINT64_MAX})) &&
        host_.store.replacements() == replacements)
        return {};
    return locks_lost_error().detail(
        "Commit groups were activated while this node was unreachable.");
}

Status GroupActivation::step() {
    if (requested_ > 0 && TRY(GroupDirectory::read(host_.store)).min_groups < requested_)
        TRY(request(requested_, stopping_));
    requested_ = 0;
    if (!is_in_transition_ || !host_.locks.groups()) return {};
    if (TRY(has_transition_ended(host_.store, host_.system.visible()))) {
        is_in_transition_ = false;
        if (job_) job_->finish();
        return {};
    }
    if (!host_.system.leads(host_.system.current())) return {};
    if (!job_) job_.emplace(jobs().begin("group activation", "row locks of earlier transactions"));
    return are_all_nodes_ready() ? end_transition() : Status();
}

// Safety does not depend on the answers; see protect_commit().
bool GroupActivation::are_all_nodes_ready() {
    std::vector<PeerNetwork::Request> requests;
    for (const RaftNode node : host_.members())
        if (node == host_.system.self() || host_.network.connected(node))
            requests.push_back({node, encode_group_fields(GroupMessage::kIsReady, kSystemGroup)});
    return std::ranges::all_of(groups_.client().call_nodes(std::move(requests), stopping_),
                               [](const Result<std::string>& reply) {
                                   return reply.ok() && *reply == encode_group_fields(true);
                               });
}

Status GroupActivation::end_transition() {
    const std::string key = transition_end_key();
    const std::uint64_t replacements = host_.store.replacements();
    SystemLockOwner owner(host_.locks);
    if (TRY(host_.locks.acquire(owner, LockManager::row_tag(key),
                                static_cast<std::uint8_t>(RowLockMode::kUpdate),
                                WaitPolicy::kNoWait, stopping_)) == LockOutcome::kNotAvailable)
        return {};
    const std::vector<PreparedTransaction> prepared = TRY(read_prepared_transactions(host_.store));
    if (!std::ranges::all_of(prepared, &PreparedTransaction::has_group_locks) ||
        TRY(has_transition_ended(host_.store, {UINT64_MAX})) ||
        host_.store.replacements() != replacements)
        return {};
    WriteTransactionBuilder writes({});
    writes.add(WriteEffect::kInsertNew, key, {});
    return commit_in_system_group(host_, owner, std::move(writes), stopping_);
}

}  // namespace aerolith
