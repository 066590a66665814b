#pragma once

#include <string>

#include "common/bytes.h"
#include "storage/timestamp.h"

// The keys of the journals (docs/internals/journals.md). Each Raft group has one, whose keys never move. On-disk format:
//
//   index 20: group (u64 BE) JournalKind commit timestamp (u64 BE)       -> a record of that commit
//             group (u64 BE) 'p' ChangeHead::id, chunk number (u32 BE)   -> the next bytes of the transaction's changes
//
// These rows are never updated or deleted. Each node discards them when its GC horizon passes their commit.
namespace aerolith {

enum class JournalKind : char {
    kChanges = 'h',        ///< a ChangeHead
    kNotifications = 'n',  ///< a NotificationBatch
    kXids = 'x',           ///< the Xid of the transaction (u64 LE)
    kChunks = 'p',
};

inline constexpr std::uint32_t kJournalIndex = 20;
inline constexpr std::string_view kJournalIndexPrefix{"\0\0\0\x14", 4};
/// The size of an unstamped_journal_key().
inline constexpr std::size_t kJournalPrefixBytes = 4 + 8 + 1;

inline bool is_journal_key(std::string_view key) {
    return key.starts_with(kJournalIndexPrefix) && key.size() >= kJournalPrefixBytes;
}
/// REQUIRES: is_journal_key(key).
inline JournalKind journal_kind_of(std::string_view key) {
    return static_cast<JournalKind>(key[kJournalPrefixBytes - 1]);
}
inline bool is_unstamped_journal_key(std::string_view key) {
    return key.size() == kJournalPrefixBytes && is_journal_key(key);
}

/// Returns the index whose GC horizon applies to the records. Slots determine that of the changes; 0 has the general one.
inline std::uint32_t journal_horizon_index(JournalKind kind) {
    return kind == JournalKind::kChanges || kind == JournalKind::kChunks ? kJournalIndex : 0;
}
/// Returns the horizon at which a record is discarded. The readers of notifications and transaction IDs hold no horizon
/// back, so these records stay for three more minutes.
inline Timestamp journal_expiry(JournalKind kind, Timestamp commit) {
    if (journal_horizon_index(kind) != 0) return commit;
    return Timestamp::start_of_millisecond(commit.wall_micros() + 180'000'000);
}

/// Returns the prefix of all keys in the group's journal.
inline std::string journal_prefix(std::uint64_t group) {
    return with_big_endian(kJournalIndexPrefix, group);
}
/// Returns the key under which a transaction writes a record. Applying the write appends the commit timestamp.
inline std::string unstamped_journal_key(std::uint64_t group, JournalKind kind) {
    return journal_prefix(group) + static_cast<char>(kind);
}
/// Returns the stored key of a record.
inline std::string journal_key(std::uint64_t group, JournalKind kind, Timestamp commit) {
    return with_big_endian(unstamped_journal_key(group, kind), commit.value);
}
/// Returns the key of a chunk of the transaction whose head has `id`.
inline std::string change_chunk_key(std::uint64_t group, std::string_view id,
                                    std::uint32_t number) {
    return with_big_endian(unstamped_journal_key(group, JournalKind::kChunks).append(id), number);
}

}  // namespace aerolith
