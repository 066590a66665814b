#include <ranges>

#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/locks/lock_modes.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

std::string_view isolation_word(IsolationLevel level) {
    switch (level) {
        case IsolationLevel::kSerializable:
            return "serializable";
        case IsolationLevel::kRepeatableRead:
            return "repeatable read";
        default:
            return "read committed";
    }
}

/// Indexed by LockClass.
constexpr std::string_view kLockClassWords[] = {"row", "relation", "object", "advisory"};

}  // namespace

Status produce_log(SystemViewContext& context, RowBuilder& row) {
    NodeStorage::Statistics statistics = context.session.storage().statistics();
    row.set("bytes", statistics.log_bytes)
        .set("segments", statistics.log_segments)
        .set("syncs", statistics.log_syncs);
    return row.set("commits", statistics.commits)
        .set("replayed_entries", statistics.replayed_entries)
        .emit();
}

Status produce_transactions(SystemViewContext& context, RowBuilder& row) {
    const auto all =
        context.session.parts().cluster_sessions.all_transactions(context.session.cancel_token());
    for (const TransactionInfo& transaction : all | std::views::values | std::views::join) {
        row.set("pid", transaction.process_id)
            .set("started", transaction.start_wall_micros - kUnixMicrosAt2000);
        if (transaction.transaction_id != 0) row.set("transaction_id", transaction.transaction_id);
        if (transaction.oldest_snapshot.value != 0)
            row.set("oldest_snapshot", transaction.oldest_snapshot.value);
        TRY(row.set("isolation", isolation_word(transaction.isolation))
                .set("write_bytes", transaction.write_bytes)
                .emit());
    }
    return {};
}

Status produce_locks(SystemViewContext& context, RowBuilder& row) {
    for (const LockInfo& lock : context.session.storage().transactions().locks()) {
        bool is_row = lock.lock_class == LockClass::kRow;
        row.set("class", kLockClassWords[static_cast<std::size_t>(lock.lock_class)]);
        if (lock.lock_class == LockClass::kRelation) row.set("relation", lock.low);
        // The hash could be used to confirm a guess of the key.
        if (is_row && context.session.roles().is_superuser()) row.set("key_hash", lock.low);
        row.set("mode", is_row ? row_lock_name(static_cast<RowLockMode>(lock.mode))
                               : relation_lock_name(static_cast<RelationLockMode>(lock.mode)));
        row.set("granted", lock.granted).set("pid", lock.process_id);
        if (lock.transaction_id != 0) row.set("transaction_id", lock.transaction_id);
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
