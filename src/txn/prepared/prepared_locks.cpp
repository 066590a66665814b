#include "txn/prepared/prepared_locks.h"
#include "common/assert.h"

#include <algorithm>

namespace aerolith {

// NOLINTNEXTLINE(bugprone-exception-escape): only bad_alloc, and the locks must not stay held
PreparedLocks::~PreparedLocks() {
    for (const auto& [id, kept] : kept_) release(*kept);
}

Status PreparedLocks::recover(MvccStore& store) {
    DEBUG_ASSERT(kept_.empty() && table_.list().empty());
    for (const PreparedTransaction& prepared : TRY(read_prepared_transactions(store)))
        take_up(prepared.hold);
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
