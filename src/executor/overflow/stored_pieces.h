#pragma once

#include <deque>

#include "catalog/descriptors.h"
#include "executor/overflow/document_pieces.h"
#include "txn/transaction.h"
#include "types/large_value.h"

namespace aerolith {

// A table stores its large values out of line (like TOAST) as ordinary MVCC keys. The row holds a ValueReference, and
// the transaction that changes the row writes the keys. `overflow` is the table's key prefix for such values, and
// `number` identifies the value. On disk, big endian:
//
//   overflow(u32) number(u64) position(u32)  -> frame of a chunk of kValueChunkBytes
//   overflow(u32) number(u64) name           -> frame of a piece of a document (document_pieces.h)
//
// compression.h describes frames. A key has the same content at all times: a changed value gets a new number, except
// for a document, whose pieces are named by their content. Values share no keys.

inline constexpr std::size_t kValueChunkBytes = 32 * 1024;
/// A jsonb value of this size or more is stored as a tree of pieces.
inline constexpr std::size_t kLargeDocumentBytes = 32 * 1024;

/// Returns true if stored rows can refer to out-of-line values in the column, which may be a dropped one.
bool may_have_references(const ColumnDescriptor& column);

/// Returns true if any out-of-line value of the table is visible in the snapshot.
Result<bool> has_large_values(const RelationDescriptor& table, Transaction& transaction,
                              const Snapshot& snapshot);

/// The keys that the reader of a batch of rows will need, so that one request fetches the values of many rows.
struct ExpectedPieces {
    ReadBatcher& batcher;
    std::span<const std::string_view> keys;  ///< that have not been read yet, in order
};

/// Reads the fixed-size chunks or jsonb document pieces of one out-of-line value. Fails with XX001 if one is missing or
/// corrupt.
class StoredPieces final : public PieceSource {
  public:
    /// `number` identifies the out-of-line value. The row that refers to it must be visible in `snapshot`.
    StoredPieces(const RelationDescriptor& table, std::uint64_t number, Transaction& transaction,
                 const Snapshot& snapshot, ExpectedPieces* of_rows = nullptr);

    Result<std::string_view> piece(std::string_view name) override;
    Status expect(std::span<const std::string_view> names) override;
    std::string key_of(std::string_view name) const { return std::string(prefix_) += name; }
    /// Returns the number of chunks and pieces that have been read.
    std::size_t read_so_far() const { return reads_; }

    /// Returns the key suffixes of the chunks of an out-of-line value of `size` bytes, in order, from the chunk `first` on.
    static std::vector<std::string> chunk_names(std::uint64_t size, std::uint64_t first = 0);
    /// Appends the bytes in [begin, end) of a value of `size` bytes that is stored in chunks, as far as it has them.
    Status append_range(std::uint64_t size, std::uint64_t begin, std::uint64_t end,
                        std::string& out);

  private:
    Status append(std::string_view name, std::string& out);

    const RelationDescriptor& table_;
    std::string prefix_;
    Transaction& transaction_;
    const Snapshot snapshot_;
    ExpectedPieces* const of_rows_;
    RowBuffer frame_;
    std::deque<std::string> read_;
    ReadBatcher batcher_;
    std::vector<std::string> expected_;  // the keys of the last call of expect()
    std::vector<std::string_view> expected_views_;
    std::size_t next_expected_ = 0, reads_ = 0;
};

}  // namespace aerolith
