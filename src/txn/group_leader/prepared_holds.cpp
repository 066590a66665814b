#include "txn/group_leader/prepared_holds.h"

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

}  // namespace aerolith
