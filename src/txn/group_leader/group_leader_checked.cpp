// The leader of a group whose members check its entries; see check_group_entry().
#include "cluster/state/checked_share.h"
#include "cluster/state/group_entry_checker.h"
#include "common/mutex_held.h"
#include "txn/group_leader/group_leader.h"

namespace aerolith {

static std::optional<std::uint64_t> wanted_checked_epoch(const RaftReplica& replica) {
    if (replica.replication() != ReplicationMode::kByzantine) return std::nullopt;
    return replica.mode_changes();
}

Status GroupLeader::recover_checks() {
    DEBUG_ASSERT(is_held(mutex_));
    static_assert(*kPrepareRecord == *checked_records::kPrepare);
    const std::optional<std::uint64_t> epoch = TRY(read_checked_epoch(host_.store, group()));
    is_checked_ = epoch.has_value();
    if (epoch != wanted_checked_epoch(*replica_)) mode_change_ = ModeChange::kDue;
    CheckedShares shares = TRY(read_checked_shares(host_.store, group()));
    for (const auto& [id, commit] : pending_) {
        const CheckedShare& share = shares[commit->id.name()];
        commit->reads = share.reads;
        commit->named_locks = share.locks;
    }
    return {};
}

void GroupLeader::follow_mode() {
    const Lock lock(mutex_);
    if (mode_change_ != ModeChange::kDue || !pending_.empty()) return;
    mode_change_ = ModeChange::kProposed;
    const std::optional<std::uint64_t> epoch = wanted_checked_epoch(*replica_);
    propose_entry(checked_epoch_entry({replica_->mode_changes(), epoch.has_value()}),
                  [this, epoch] {
                      DEBUG_ASSERT(mode_change_ == ModeChange::kProposed && unstamped_.empty());
                      is_checked_ = epoch.has_value();
                      mode_change_ = ModeChange::kNone;
                  });
}

GroupCommit::Record GroupLeader::checked_share_record(const PendingCommit& commit) {
    CheckedShare share{{}, commit.reads};
    share.locks = commit.named_locks;
    for (const std::uint32_t number : commit.share.parts)
        share.parts.push_back(encode_fields(commit.id.transaction, number));
    return {checked_records::kShare + commit.id.name(), encode_fields(share)};
}

// After an abort, the transaction keeps its locks and staged writes until it ends, so it can make another attempt.
void GroupLeader::log_decision(const PendingCommitPtr& commit, bool commits, Timestamp at) {
    const Lock lock(mutex_);
    if (commit->phase != PendingCommit::Phase::kPrepared) return;
    if (commits) return apply_commit(commit, {at, at});
    newest_.raise({at, at});
    GroupCommit entry;
    entry.commit = at;
    entry.records.push_back({kPrepareRecord + commit->id.name(), {}});
    conclude(commit, {GroupVote::Kind::kMoved, newest_}, std::move(entry));
}

}  // namespace aerolith
