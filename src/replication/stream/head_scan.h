#pragma once

#include "storage/mvcc/mvcc_store.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Returns the upper bound for reading the change stream: this node has applied every commit at or before it.
inline Timestamp stream_end(const TransactionManager& transactions) {
    return transactions.visible();
}

/// A transaction's head as stored, with the total size of its changes.
struct StoredHead {
    Timestamp commit;
    ChangeHead head;
    std::int64_t bytes = 0;
};

/// Decodes a row of read_heads(). The result points into `row`.
Result<StoredHead> decode_head(std::string_view key, std::string_view row);

/// Fills `batch` with the first heads, of all databases, that committed in (`after`, `until`]. Returns the timestamp up
/// to which the batch is complete. REQUIRES: after < until <= stream_end().
Result<Timestamp> read_heads(MvccStore& store, Timestamp after, Timestamp until,
                             KeyValueBatch& batch);

}  // namespace aerolith
