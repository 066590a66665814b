#pragma once

#include "replication/ledger/ledger_entry.h"

// The values of the ledger's rows (storage/mvcc/ledger_keys.h). On-disk format; do not change.
namespace aerolith {

/// A tile has the slots of 2^kLedgerTileLevel positions. The tree's lower levels are computed from it when needed.
inline constexpr std::uint8_t kLedgerTileLevel = 8;
inline constexpr std::uint64_t kLedgerTileSlots = 1u << kLedgerTileLevel;

/// Locates a sealed entry. It reveals no values, and every node stores it.
struct LedgerSlot {
    static constexpr std::size_t kBytes = sizeof(Digest) + 13;

    Digest hash{};  ///< of the leaf
    LedgerTableId table = 0;
    std::uint32_t entry_bytes = 0;
    std::uint8_t block = 0;  ///< the slot, in the same tile, of the first entry of its block

    static LedgerSlot load(const char* bytes);
    void append_to(std::string& tile) const;
};

/// Appends an encoded entry to a block, which has entries of one table and one tile: (length (u32) entry)...
void append_to_ledger_block(std::string_view entry, std::string& block);
/// Removes and returns the first encoded entry of a block. Fails with XX001 if there is none.
Result<std::string_view> take_from_ledger_block(std::string_view& block);

/// The part of a committed transaction that has not been sealed.
struct UnsealedTransaction {
    Timestamp commit;
    ChangeHead head;               ///< points into the decoded row
    std::uint32_t next_chunk = 0;  ///< the head's tail counts as the last chunk
    std::string carried;           ///< the seed, then the start of a record from earlier chunks

    /// Decodes a LedgerRow::kHead. Fails with XX001.
    static Result<UnsealedTransaction> decode(std::string_view key, std::string_view row);
    std::string encode() const;
    bool is_consumed() const { return next_chunk > head.chunks; }
    /// Sets the commitment of one of the transaction's entries, and replaces `body` by its salt and fields.
    void salt(LedgerEntry& entry, std::string& body) const;
};

}  // namespace aerolith
