#include "txn/cleanup/maintenance.h"

#include "cluster/commands/drop_index.h"
#include "cluster/shards/dropped_indexes.h"
#include "storage/cache/row_cache.h"
#include "storage/mvcc/clone_store.h"
#include "storage/mvcc/garbage_collector.h"
#include "txn/cleanup/retention.h"

namespace aerolith {

void Maintenance::run() {
    (void)transactions_.advance_horizon();
    (void)flush_if_due();
    (void)recycle_log();
    (void)log_.prepare();
    (void)remove_dropped_indexes();
    constexpr std::size_t kCheckedShares = 16, kCopiedChunks = 32;
    (void)store_.clones().unshare_diverged(store_.apply_mutex(), kCheckedShares, kCopiedChunks);
    store_.row_cache().sweep();
}

Status Maintenance::flush_if_due() {
    std::lock_guard lock(flush_mutex_);
    LogStatistics statistics = log_.statistics();
    if (!store_.engine().health().ok())
        return store_.engine().flush();  // commits are rejected until a flush succeeds
    if (!schedule_.is_due(statistics)) return {};
    TRY(store_.engine().flush());
    schedule_.flushed(statistics.appended_bytes);
    return {};
}

Status Maintenance::recycle_log() {
    return log_.drop_below(TRY(droppable_(log_.statistics().appended_bytes)));
}

Status Maintenance::checkpoint() {
    {
        std::lock_guard lock(flush_mutex_);
        std::uint64_t appended = log_.statistics().appended_bytes;
        TRY(store_.engine().flush());
        schedule_.flushed(appended);
    }
    return recycle_log();
}

Status Maintenance::remove_dropped_indexes() {
    for (const auto& [index, dropped_at] : TRY(read_dropped_indexes(store_))) {
        if (dropped_at > store_.gc_horizon().target_of(index)) continue;
        Status purged = replica_.propose_and_wait(encode_entry(DropIndex{dropped_at, index}));
        // A checked log ignores the entry if another caller has purged the index meanwhile.
        if (!purged.ok() && purged.error().state() != SqlState::kSerializationFailure)
            return purged;
        TRY(erase_retention(index));
    }
    return {};
}

Status Maintenance::erase_retention(std::uint32_t index) {
    for (const Retention& retention : TRY(read_retentions(store_))) {
        if (retention.index != index) continue;
        const std::unique_ptr<SessionSlot> slot = transactions_.attach_session(0);
        const std::unique_ptr<Transaction> transaction = transactions_.begin(*slot);
        TRY(transaction->begin_statement());
        TRY(set_retention(*transaction, retention.database, index, {}));
        TRY(transaction->commit());
    }
    return {};
}

Status Maintenance::vacuum(bool keep_history, std::span<const std::string> prefixes,
                           std::atomic<bool>* cancelled, bool is_full) {
    // The history shows how much of a clone has changed, so this precedes its removal.
    CloneStore& clones = store_.clones();
    if (prefixes.empty()) TRY(clones.unshare(store_.apply_mutex(), {}, false, cancelled));
    for (const std::string& prefix : prefixes)
        TRY(clones.unshare(store_.apply_mutex(), KeySpan::of_prefix(prefix), is_full, cancelled));
    if (clones.has_unflushed_changes()) TRY(clones.flush());
    (void)transactions_.advance_horizon(keep_history);
    // Only the leader can purge dropped indexes, and it does so periodically.
    if (Status purged = remove_dropped_indexes();
        !purged.ok() && purged.error().state() != SqlState::kCannotConnectNow)
        return purged;
    if (clones.has_unflushed_changes()) TRY(clones.flush());
    if (!is_full) {
        TRY(store_.garbage().collect(prefixes, SIZE_MAX, cancelled));
        return {};
    }
    if (prefixes.empty()) return store_.collect_garbage({}, cancelled);
    for (const std::string& prefix : prefixes) {
        if (!cancelled || !*cancelled) TRY(store_.collect_garbage(prefix, cancelled));
    }
    return {};
}

}  // namespace aerolith
