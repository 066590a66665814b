#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

using CommandId = std::uint32_t;

/// Whether Transaction::put() inserts or replaces a row. With kInsertNew the caller guarantees that the key has no live
/// row, because Transaction::latest() showed that under the row lock or the key is newly generated. Applying the write
/// then needs no read.
/// With kShare, the key and the row are a SharedSpan. The transaction itself neither sees nor writes its keys, and
/// protects SharedSpan::at until it ends. It has no savepoints and is not prepared. In a cluster, the commit fails with
/// 40001 unless one commit group owns the keys and those of the source.
enum class PutKind : std::uint8_t { kInsertNew, kReplace, kShare };

/// The `moved_to` of Transaction::erase() for a deleted table row, as opposed to an index entry. If the transaction then
/// reuses the key, the new row commits with a key reuse note. No real key is this short.
inline constexpr std::string_view kTableRowDeleted = "d";

}  // namespace aerolith
