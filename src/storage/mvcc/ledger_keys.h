#pragma once

#include <string>

#include "common/bytes.h"

// The keys of the ledgers (docs/internals/ledger-format.md). On-disk format, big endian; do not change:
//
//   index 24, or kLedgerBlockIndex for blocks: database (u32) LedgerRow ...
namespace aerolith {

inline constexpr std::uint32_t kLedgerIndex = 24;
inline constexpr std::string_view kLedgerIndexPrefix{"\0\0\0\x18", 4};

/// Blocks follow the keys of all tables, so that commit groups can store them on the nodes of a placement.
inline constexpr std::uint32_t kLedgerBlockIndex = 0xdffffff0;

/// The kinds of rows, each with the rest of its key and its value.
enum class LedgerRow : char {
    kAuditSettings = 'a',  ///< in database 0: node (u64) -> its last recorded audit settings
    kBlock = 'b',          ///< table ID (u64), first position (u64) -> a block of sealed entries
    kAuditCommit = 'c',    ///< ID of a committed change (u64), position (u64) -> nothing
    kHead = 'h',           ///< commit timestamp (u64) -> an UnsealedTransaction
    kCheckpoint = 'k',     ///< -> the newest signed checkpoint
    kPlacement = 'l',      ///< table ID (u64) -> the labels of the nodes that store its blocks
    kNode = 'n',           ///< level (u8), index (u64) -> the hash of one or more complete tiles
    kAuditObject = 'o',    ///< OID (u32), position of an audit record about it (u64) -> nothing
    kChunk = 'p',          ///< ChangeHead::id, number (u32) -> bytes of an unsealed transaction
    kRetention = 'r',      ///< table ID (u64) -> its option ledger_retain_until, possibly empty
    kSize = 's',           ///< -> the number of sealed entries (u64)
    kTile = 't',           ///< index (u64) -> the LedgerSlots of consecutive positions
};
inline constexpr std::size_t kLedgerKeyPrefixBytes = 9;

/// Returns a key or key prefix that ends with the integers `numbers`.
std::string ledger_key(std::uint32_t database, LedgerRow kind, auto... numbers) {
    std::string key;
    append_big(key, kind == LedgerRow::kBlock ? kLedgerBlockIndex : kLedgerIndex);
    append_big(key, database);
    key += static_cast<char>(kind);
    (append_big(key, numbers), ...);
    return key;
}

/// Returns the key of a chunk of the transaction whose head has `id`.
inline std::string ledger_chunk_key(std::uint32_t database, std::string_view id,
                                    std::uint32_t number) {
    return with_big_endian(ledger_key(database, LedgerRow::kChunk).append(id), number);
}

/// Returns whether `key` is among the blocks of a ledger.
inline bool is_ledger_block_key(std::string_view key) {
    return key.size() > kLedgerKeyPrefixBytes &&
           load_big<std::uint32_t>(key.data()) == kLedgerBlockIndex;
}

/// Returns whether `key` is that of a head to which applying the write must append the commit timestamp.
inline bool is_unstamped_ledger_head(std::string_view key) {
    return key.size() == kLedgerKeyPrefixBytes && key.starts_with(kLedgerIndexPrefix) &&
           key.back() == static_cast<char>(LedgerRow::kHead);
}

}  // namespace aerolith
