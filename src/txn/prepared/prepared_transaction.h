#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "common/oid.h"
#include "common/result.h"
#include "storage/encoding/key_value.h"
#include "txn/locks/lock_name.h"

namespace aerolith {

class MvccStore;

/// The resources that a prepared transaction holds: its locks and, if it is serializable, its read and write sets. Part
/// of the wire and on-disk formats; do not change.
struct PreparedHold {
    struct Read {
        std::string start, end;
        void fields(auto& archive) { archive(start, end); }
    };
    std::string id;  ///< the identifier given in PREPARE TRANSACTION
    std::uint32_t transaction_id = 0;
    Oid database = kInvalidOid;
    std::vector<LockName> locks;
    // Set only for a serializable transaction
    std::vector<Read> reads;
    std::vector<std::string> writes;  ///< the keys that the transaction writes
    /// Returns the name under which leaders keep the locks. Unlike `id`, it is never empty.
    std::string key() const { return id + '\0'; }
    bool valid() const { return std::ranges::all_of(locks, &LockName::valid); }
    void fields(auto& archive) { archive(id, transaction_id, database, locks, reads, writes); }
};

/// The room that a prepared transaction keeps under the storage quota of a role or database.
struct QuotaCharge {
    Oid holder = kInvalidOid;
    std::int64_t bytes = 0;
    void fields(auto& archive) { archive(holder, bytes); }
};

/// A transaction between PREPARE TRANSACTION and COMMIT PREPARED or ROLLBACK PREPARED. It is stored as rows of a system
/// index that is replicated to every node. On-disk format; do not change:
///   head   index 3: "h" id 00                  -> format(u8) and the fields
///   groups index 3: "g" id 00                  -> the commit groups that keep its locks, if any
///   writes index 3: "w" id 00 number(u32 BE)   -> a piece of: table locks(u32 size, fields of
///                                                 TableLockCondition), other locks(u32 size, fields of
///                                                 NamedLock) and its WriteTransaction
struct PreparedTransaction {
    struct Sequence {
        Oid oid = kInvalidOid;
        std::uint64_t generation = 0;
        void fields(auto& archive) { archive(oid, generation); }
    };
    PreparedHold hold;
    Oid owner = kInvalidOid;
    std::int64_t prepared_at = 0;     ///< microseconds since 1970
    std::vector<Sequence> forgotten;  ///< sequences to delete when it commits
    std::uint32_t pieces = 0;         ///< number of stored rows that hold the transaction's writes
    std::vector<QuotaCharge> charges;
    void fields(auto& archive) { archive(hold, owner, prepared_at, forgotten, pieces, charges); }

    static constexpr std::size_t kPieceBytes = 1u << 20;

    /// Returns the encoded value of the header row, which stores the fields of this struct.
    std::string head() const;
    static Result<PreparedTransaction> decode(std::string_view head);
    static std::string head_key(std::string_view id);
    /// Returns the span of all header rows.
    static KeySpan head_keys();
    std::string piece_key(std::uint32_t number) const;
};

/// Whether a malformed header row causes XX001. In byzantine mode, a faulty gateway can write one like any other row.
enum class MalformedPrepared : std::uint8_t { kFail, kSkip };

/// Returns the prepared transactions in this node's store, ordered by id.
Result<std::vector<PreparedTransaction>> read_prepared_transactions(
    MvccStore& store, MalformedPrepared malformed = MalformedPrepared::kFail);

}  // namespace aerolith
