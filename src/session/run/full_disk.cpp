#include "session/run/full_disk.h"

#include "executor/rows/table_format.h"
#include "parser/ast/maintenance.h"
#include "runtime/blocking.h"
#include "runtime/timeout_scale.h"
#include "session/state/session_context.h"
#include "txn/cleanup/history_floor.h"
#include "txn/cleanup/retention.h"
#include "txn/node/disk_space_guard.h"

namespace aerolith {
namespace {

/// Waits until `condition` holds or a timeout has passed. A timeout is not an error: the caller's next step reports the
/// actual problem. RocksDB checks for free space every five seconds.
Status wait_briefly_for(const std::function<bool()>& condition, CancelToken& cancel) {
    const Deadline deadline = Deadline::after(std::chrono::seconds(15) * failure_timeout_scale);
    while (!condition() && !deadline.passed()) {
        Event never;
        (void)wait(never, Deadline::after(std::chrono::milliseconds(50)), &cancel);
        TRY(cancel.check());
    }
    return {};
}

/// Raises the history floor to the oldest snapshot that is open on any node, and returns it.
Result<Timestamp> discard_history(SessionContext& session) {
    constexpr std::uint32_t kHistoryFloorLock = 15101;  // the class of this object
    NodeStorage& storage = session.storage();
    CancelToken& cancel = session.cancel_token();
    TRY(session.transaction().lock_object(LockClass::kObject, kHistoryFloorLock, 0,
                                          RelationLockMode::kExclusive));
    TRY(storage.transactions().catch_up(cancel));
    Timestamp floor = storage.transactions().visible();
    for (const auto& [node, open] : session.parts().cluster_sessions.all_transactions(cancel))
        for (const TransactionRecord& transaction : open)
            if (transaction.oldest_snapshot != Timestamp())
                floor = std::min(floor, transaction.oldest_snapshot);
    TRY(cancel.check());
    if (floor > read_history_floor(storage.store()))
        TRY(set_history_floor(storage.sequences(), floor));

    Diagnostic notice;
    notice.severity = Severity::kNotice;
    notice.state = SqlState::kSuccessfulCompletion;
    notice.message = "discarding the history of all databases because the disk is full";
    notice.detail =
        "AS OF SYSTEM TIME and UNDROP TABLE can no longer access data from before this VACUUM. "
        "Open transactions and tables with their own retention keep their history.";
    session.notice(std::move(notice));
    return floor;
}

/// Compacts dropped tables before anything else: that needs little space, whereas compacting a
/// live table needs space for a second copy of its rows.
Status reclaim_dropped_tables(SessionContext& session) {
    NodeStorage& storage = session.storage();
    MvccStore& store = storage.store();
    CancelToken& cancel = session.cancel_token();
    std::vector<std::string> prefixes;
    for (const auto& [index, dropped_at] : TRY(read_dropped_indexes(store)))
        prefixes.push_back(index_prefix(index));
    const Timestamp floor = TRY(discard_history(session));
    // Only the leader can remove dropped tables, which its background maintenance does.
    const auto are_removed = [&] {
        if (read_history_floor(store) < floor) return false;
        (void)storage.transactions().advance_horizon();
        const auto dropped = read_dropped_indexes(store);
        return !dropped.ok() || std::ranges::none_of(*dropped, [&](const auto& each) {
            return each.second <= store.gc_horizon().target_of(each.first);
        });
    };
    TRY(wait_briefly_for(are_removed, cancel));
    Status status;
    // A compaction that was already running holds the released space until it fails.
    constexpr int kAttempts = 3;
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
        TRY(wait_briefly_for([&] { return !storage.disk_space().store_lacks_space(); }, cancel));
        run_blocking(&cancel, [&](std::atomic<bool>& cancelled) {
            status = storage.checkpoint();
            if (status.ok() && !prefixes.empty())
                status = storage.vacuum(true, prefixes, &cancelled);
        });
        if (status.ok() || status.error().state() != SqlState::kDiskFull) break;
    }
    TRY(std::move(status));
    return cancel.check();
}

}  // namespace

Status prepare_on_full_disk(const ast::Statement& statement, SessionContext& session) {
    using enum ast::StatementKind;
    const auto* vacuum = statement.try_as<ast::VacuumStatement>();
    const bool is_vacuum = vacuum && vacuum->is_vacuum && !session.in_transaction_block();
    const bool frees_space = is_vacuum || statement.kind == kDrop ||
                             statement.kind == kDropDatabase || statement.kind == kTruncate ||
                             statement.kind == kCheckpoint;
    DiskSpaceGuard& disk = session.storage().disk_space();
    if (!frees_space || session.transaction().read_only() || !disk.is_full()) return {};
    disk.release_reserve();
    TRY(wait_briefly_for([&] { return !disk.store_lacks_space(); }, session.cancel_token()));
    // The history belongs to all roles, so owning a table is not enough to discard it.
    if (!is_vacuum || !session.roles().is_superuser() || !disk.is_full()) return {};
    return reclaim_dropped_tables(session);
}

}  // namespace aerolith
