// Decides which transactions may commit when disk space is short.
#include "cluster/shards/shard_map.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/node/disk_space_guard.h"
#include "txn/transaction_manager.h"

namespace aerolith {

static KeySpan span_of_index_ids(std::uint32_t first, std::uint32_t end) {
    return {with_big_endian({}, first), with_big_endian({}, end)};
}

// Changes to the catalog, jobs and retention settings are always admitted, because an operator needs them to free
// space. So is the end of a prepared transaction, which PREPARE has guaranteed.
Status TransactionManager::admit_commit(const Transaction& transaction) const {
    if (!options_.disk_space) return {};
    // The writes are stored twice for a while: in the log and in table files.
    Status room = options_.disk_space->check_room(2 * transaction.write_bytes());
    if (room.ok() || !transaction.ends_prepared_.empty()) return {};
    if (transaction.prepares_) return room;

    constexpr std::uint32_t kFirstLargeObjectIndex = 4, kLargeObjectIndexesEnd = 6;
    // TRUNCATE may write the initial state of an index.
    constexpr std::size_t kMaxBytesBesideDrop = 1u << 20;
    const bool writes_rows =
        transaction.has_written_in(span_of_index_ids(kFirstUserIndexId, kLedgerBlockIndex)) ||
        transaction.has_written_in(span_of_index_ids(kFirstLocalIndex, UINT32_MAX)) ||
        (transaction.change_log_ && !transaction.change_log_->empty());
    const bool is_exempt =
        transaction.dropped_indexes_.empty()
            ? !writes_rows && !transaction.has_written_in(
                                  span_of_index_ids(kFirstLargeObjectIndex, kLargeObjectIndexesEnd))
            : !writes_rows || transaction.write_bytes() <= kMaxBytesBesideDrop;
    return is_exempt ? Status() : std::move(room);
}

}  // namespace aerolith
