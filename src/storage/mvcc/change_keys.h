#pragma once

#include <string>

#include "common/bytes.h"
#include "storage/timestamp.h"

// The keys of the change stream (docs/internals/change-stream.md). On-disk format; do not change:
//
//   index 20: 'h' commit timestamp (u64 BE)               -> ChangeHead
//             'p' ChangeHead::id, chunk number (u32 BE)   -> the next bytes of the transaction's changes
//
// These rows are never updated or deleted. Each node discards them when the index's GC horizon passes their commit.
namespace aerolith {

inline constexpr std::uint32_t kChangeIndex = 20;
inline constexpr std::string_view kChangeIndexPrefix{"\0\0\0\x14", 4};
/// The key under which a transaction writes its head. Applying the write appends the commit timestamp.
inline constexpr std::string_view kUnstampedHeadKey{"\0\0\0\x14h", 5};

/// Returns the stored key of the head of the transaction that committed at `commit`.
inline std::string change_head_key(Timestamp commit) {
    std::string key(kUnstampedHeadKey);
    append_big(key, commit.value);
    return key;
}

/// Returns the key of a chunk of the transaction whose head has `id`.
inline std::string change_chunk_key(std::string_view id, std::uint32_t number) {
    std::string key(kChangeIndexPrefix);
    (key += 'p') += id;
    append_big(key, number);
    return key;
}

}  // namespace aerolith
