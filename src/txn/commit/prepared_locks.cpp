#include "txn/commit/prepared_locks.h"
#include "cluster/shards/shard_map.h"
#include "common/assert.h"

#include <algorithm>

namespace aerolith {

// NOLINTNEXTLINE(bugprone-exception-escape): only bad_alloc, and the locks must not stay held
PreparedLocks::~PreparedLocks() {
    for (const auto& [id, kept] : kept_) release(*kept);
}

/// Makes the locks on tables whose rows are locked or written conflict with all other row locks and writes.
static void escalate_user_row_locks(std::vector<LockName>& locks) {
    const auto is_user_row = [](const LockName& lock) {
        return lock.lock_class == LockClass::kRow && lock.high >= kFirstUserIndexId;
    };
    if (std::erase_if(locks, is_user_row) == 0) return;
    const auto covers_rows = [](const LockName& lock) {
        const auto mode = static_cast<RelationLockMode>(lock.mode);
        return lock.lock_class == LockClass::kRelation &&
               (mode == RelationLockMode::kRowShare || mode == RelationLockMode::kRowExclusive);
    };
    for (const LockName& lock : std::vector(locks))
        if (covers_rows(lock))
            locks.emplace_back(lock.tag(), static_cast<std::uint8_t>(RelationLockMode::kExclusive));
}

Status PreparedLocks::recover(MvccStore& store, UserRowLocks user_rows,
                              MalformedPrepared malformed) {
    DEBUG_ASSERT(kept_.empty() && table_.list().empty());
    for (PreparedTransaction& prepared : TRY(read_prepared_transactions(store, malformed))) {
        if (user_rows == UserRowLocks::kEscalate) escalate_user_row_locks(prepared.hold.locks);
        take_up(prepared.hold);
    }
    return {};
}

Status PreparedLocks::keep(const PreparedHold& prepared) {
    {
        std::lock_guard lock(mutex_);
        if (kept_.size() >= kMax)
            return Error(SqlState::kOutOfMemory, "maximum number of prepared transactions reached")
                .hint(
                    "Use COMMIT PREPARED or ROLLBACK PREPARED to end transactions listed in "
                    "pg_prepared_xacts.");
    }
    take_up(prepared);
    return {};
}

void PreparedLocks::take_up(const PreparedHold& prepared) {
    release(prepared.key());
    auto kept = std::make_unique<Kept>();
    kept->owner.database = prepared.database;
    kept->owner.set_transaction_id(prepared.transaction_id);
    for (const PreparedHold::Read& read : prepared.reads) kept->reads.add(read.start, read.end);
    kept->reads.settle();
    for (const std::string& key : prepared.writes) kept->written.add(key);
    table_.attach(kept->owner);
    table_.grant_unchecked(kept->owner, prepared.locks);
    std::lock_guard lock(mutex_);
    kept_[prepared.key()] = std::move(kept);
}

void PreparedLocks::release(std::string_view key) {
    std::unique_ptr<Kept> kept;
    {
        std::lock_guard lock(mutex_);
        const auto found = kept_.find(key);
        if (found == kept_.end()) return;
        kept = std::move(found->second);
        kept_.erase(found);
    }
    release(*kept);
}

void PreparedLocks::release(Kept& kept) {
    table_.release_after(kept.owner, 0);
    table_.detach(kept.owner);
}

bool PreparedLocks::empty() {
    std::lock_guard lock(mutex_);
    return kept_.empty();
}

bool PreparedLocks::conflicts_with_prepared(const ReadSpans& reads, const WrittenKeys& written,
                                            const PreparedHold* prepares) {
    std::lock_guard lock(mutex_);
    return std::ranges::any_of(kept_, [&](const auto& entry) {
        const auto& [id, kept] = entry;
        if (prepares && prepares->key() == id) return false;
        return written.were_read(kept->reads) || (prepares && kept->written.were_read(reads));
    });
}

}  // namespace aerolith
