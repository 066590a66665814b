#include "txn/group_leader/prepared_holds.h"

#include "txn/group_leader/group_leader.h"

namespace aerolith {

void PreparedHolds::add(const std::string& id, const Record& record) {
    const GlobalTransactionId holder{kNoGateway, ++last_number_};
    locks_.restore(locks_.holder(holder), record.spilled_locks, record.locks);
    remove(id);
    holds_[id] = holder;
}

void PreparedHolds::remove(const std::string& id) {
    if (const auto hold = holds_.extract(id)) locks_.remove(hold.mapped());
}

void PreparedHolds::set_committing(const CommitShare& share, bool is_committing) {
    if (!share.ends_prepared || !share.prepared_id) return;
    if (const auto found = holds_.find(*share.prepared_id); found != holds_.end())
        locks_.holder(found->second).is_committing = is_committing;
}

std::map<std::string, GlobalTransactionId> GroupLeader::prepared_holds() {
    const Lock lock(mutex_);
    return holds_.all();
}

void GroupLeader::release_hold(const std::string& id, GlobalTransactionId holder,
                               OracleTime ended) {
    const Lock lock(mutex_);
    const auto found = holds_.all().find(id);
    const auto changes_hold = [&](const auto& each) {
        return each.second->share.prepared_id == id;
    };
    if (found == holds_.all().end() || found->second != holder ||
        std::ranges::any_of(pending_, changes_hold))
        return;
    note_commit(ended);
    GroupCommit entry;
    entry.records.push_back({kHoldRecord + id, {}});
    propose(entry, [this, id] { holds_.remove(id); });
}

}  // namespace aerolith
