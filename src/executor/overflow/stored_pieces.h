#pragma once

#include <deque>

#include "catalog/descriptors.h"
#include "executor/overflow/document_pieces.h"
#include "txn/rows/rows_ahead.h"
#include "txn/transaction.h"

namespace aerolith {

// A table with an overflow storage keeps a large document there, as ordinary keys with ordinary
// versions, and in its row only a root. Who changes the row writes them. On disk: never change.
//
//   root    = 80 number (u64 BE) name            no jsonb begins so; name: of the top piece
//   overflow (u32 BE) number name  -> piece      document_pieces.h
// A document keeps its number while it is large, and shares no piece with another.

/// Smaller ones lie in their rows.
inline constexpr std::size_t kLargeDocumentBytes = 32 * 1024;

/// Of type jsonb or a domain over it, dropped or not.
bool holds_documents(const ColumnDescriptor& column);

struct DocumentRoot {
    static constexpr std::size_t kBytes = 1 + 8 + kPieceNameBytes;

    std::uint64_t number = 0;
    std::string top;

    /// Of a value as a row has it. Looks at hardly any of the others' bytes.
    static bool is_one(std::string_view stored) {
        return stored.size() == kBytes && stored.front() == '\x80';
    }
    static DocumentRoot decode(std::string_view stored);
    std::string encode() const;
};

/// The pieces of one document. XX001: one is missing.
class StoredPieces final : public PieceSource {
  public:
    /// `snapshot`: shows the row.
    StoredPieces(const RelationDescriptor& table, std::uint64_t number, Transaction& transaction,
                 const Snapshot& snapshot);

    Result<std::string_view> piece(std::string_view name) override;
    Status expect(std::span<const std::string_view> names) override;
    std::string key_of(std::string_view name) const { return std::string(prefix_) += name; }
    std::size_t read_so_far() const { return read_.size(); }

  private:
    const RelationDescriptor& table_;
    std::string prefix_;
    Transaction& transaction_;
    const Snapshot snapshot_;
    std::deque<RowBuffer> read_;
    RowsAhead ahead_;
};

}  // namespace aerolith
