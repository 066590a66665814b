#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/timestamp.h"

namespace aerolith {

/// Together with a transaction's log entry, proves that the transaction wrote a row.
struct RowProof {
    /// The table's name, which is not verified; the key starts with the table's id
    std::string table;
    std::string key;
    /// The group whose transaction parts contain the row; 0 if the row is in the entry itself.
    std::uint64_t group = 0;
    /// The writes of an earlier entry of `group`, which include the row. The transaction's log entry has their hash.
    std::string writes;
};

/// A transaction's write to one row.
struct RowWrite {
    Timestamp commit;
    bool deleted = false;
    /// The stored row (row_codec.h). For a deleted row, the key it moved to, or empty.
    std::string row;
};

/// Returns the write to `proof.key` by the transaction in the log entry. Fails if there is none, or if `proof.writes`
/// does not match the hashes in the entry. Safe for untrusted input.
Result<RowWrite> proven_write(std::string_view entry, const RowProof& proof);
/// Returns the commit timestamp of the entry's transaction, or `nullopt` if the entry is not a transaction.
std::optional<Timestamp> commit_of(std::string_view entry);

}  // namespace aerolith
