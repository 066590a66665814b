#include "txn/byzantine/named_locks.h"

#include "cluster/shards/shard_map.h"
#include "common/assert.h"
#include "txn/protocol/group_layout.h"

namespace aerolith {

namespace {

/// The trace of a written row has its lock mode plus this number. Two writers ignore each other's traces, because the
/// versions that their writes name already exclude one of them.
constexpr std::uint8_t kWrittenModeOffset = 4;

LockCondition::Space trace_space_of(const LockName& lock) {
    using enum LockCondition::Space;
    if (lock.lock_class == LockClass::kRow)
        return lock.high < kPreparedIndexId ? kCatalogRow : kRow;
    return lock.lock_class == LockClass::kAdvisory ? kAdvisory : kObject;
}

/// Adapts the condition of a row lock to `write`, the transaction's last write of the row.
void adapt_to_row_write(LockCondition& condition, const NamedLock& lock,
                        const std::optional<WriteSet::Found>& write) {
    const auto mode = static_cast<RowLockMode>(lock.name.mode);
    // Updates of these rows leave no trace, so the other holders check the row's version instead.
    const bool has_untraced_updates = GroupLayout::is_data(lock.key);
    // FOR KEY SHARE records no version, and the deletion of the transaction's own insert is no write.
    if (mode == RowLockMode::kKeyShare || !write || (write->deleted && lock.is_absent)) {
        condition.conflicts |= static_cast<LockMask>(condition.conflicts << kWrittenModeOffset);
        if (has_untraced_updates && mode != RowLockMode::kKeyShare && !lock.is_absent)
            condition.row_key = lock.key;
    } else if (has_untraced_updates && mode != RowLockMode::kUpdate) {
        condition.mode = 0;
    } else {
        condition.mode += kWrittenModeOffset;
    }
}

}  // namespace

bool NamedLocks::accepts(const LockName& name) const {
    if (locks_.size() >= LockCondition::kMaxPerCommit || key_bytes_ >= kMaxKeyBytes) return false;
    const auto found = modes_.find(name.tag());
    if (found == modes_.end()) return true;
    // Each row lock excludes all that FOR KEY SHARE excludes.
    const bool is_key_share = name.lock_class == LockClass::kRow &&
                              name.mode == static_cast<std::uint8_t>(RowLockMode::kKeyShare);
    return !is_key_share && (found->second & lock_bit(name.mode)) == 0;
}

void NamedLocks::add(NamedLock lock) {
    DEBUG_ASSERT(accepts(lock.name));
    modes_[lock.name.tag()] |= lock_bit(lock.name.mode);
    key_bytes_ += lock.key.size();
    locks_.push_back(std::move(lock));
}

void NamedLocks::remove_last() {
    const NamedLock& last = locks_.back();
    const auto modes = modes_.find(last.name.tag());
    if ((modes->second ^= lock_bit(last.name.mode)) == 0) modes_.erase(modes);
    key_bytes_ -= last.key.size();
    locks_.pop_back();
}

Result<std::vector<LockCondition>> NamedLocks::conditions(const WriteSet* writes,
                                                          bool has_commit_groups) const {
    std::vector<LockCondition> conditions;
    RowBuffer row;
    for (const NamedLock& lock : locks_) {
        const LockName& name = lock.name;
        const bool is_table_row = GroupLayout::is_data(lock.key);
        LockCondition condition{{trace_space_of(name), name.high, name.low}, name.mode,
                                lock_conflicts(name.lock_class, name.mode),  lock.since,
                                has_commit_groups && is_table_row,           {}};
        if (name.lock_class == LockClass::kRow) {
            std::optional<WriteSet::Found> write;
            if (writes) write = TRY(writes->find(lock.key, UINT32_MAX, row));
            if (is_table_row && lock.is_absent && write && !write->deleted) continue;  // an insert
            adapt_to_row_write(condition, lock, write);
        }
        conditions.push_back(std::move(condition));
    }
    return conditions;
}

}  // namespace aerolith
