#include "executor/overflow/stored_pieces.h"

#include "common/stop_point.h"
#include "executor/overflow/compression.h"
#include "executor/rows/table_format.h"

namespace aerolith {

static_assert(kPieceNameBytes == ValueReference::kTopBytes);

bool may_have_references(const ColumnDescriptor& column) {
    // A dropped column has lost its type; see TableAlteration::mark_dropped().
    return column.dropped ? column.storage != 'p' : may_be_large(column.type);
}

Result<bool> has_large_values(const RelationDescriptor& table, Transaction& transaction,
                              const Snapshot& snapshot) {
    if (table.overflow == 0) return false;
    const auto cursor =
        TRY(transaction.scan(snapshot, KeySpan::of_prefix(index_prefix(table.overflow))));
    KeyValueBatch batch;
    TRY(cursor->next(batch, 1));
    return !batch.empty();
}

StoredPieces::StoredPieces(const RelationDescriptor& table, std::uint64_t number,
                           Transaction& transaction, const Snapshot& snapshot,
                           ExpectedPieces* of_rows)
    : table_(table),
      prefix_(index_prefix(table.overflow)),
      transaction_(transaction),
      snapshot_(snapshot),
      of_rows_(of_rows) {
    append_big(prefix_, number);
}

Status StoredPieces::append(std::string_view name, std::string& out) {
    stop_point();
    ++reads_;
    const std::string key = key_of(name);
    if (next_expected_ < expected_.size() && expected_[next_expected_] == key) ++next_expected_;
    auto next_keys = std::span<const std::string_view>(expected_views_).subspan(next_expected_);
    ReadBatcher* batcher = &batcher_;
    if (of_rows_ && !of_rows_->keys.empty() && of_rows_->keys.front() == key) {
        next_keys = of_rows_->keys = of_rows_->keys.subspan(1);
        batcher = &of_rows_->batcher;
    }
    // The transaction may have updated a version newer than its snapshot and kept pieces of it. Reading those at the
    // latest timestamp is safe, because a name always has the same content.
    if (TRY(transaction_.get(snapshot_, key, frame_, batcher, next_keys)) ||
        TRY(transaction_.get({transaction_.visible(), snapshot_.visible_before}, key, frame_)))
        return decompress_frame(frame_.view(), out);
    return error(SqlState::kDataCorrupted, "a chunk of a large value of table \"{}\" is missing",
                 table_.name);
}

Result<std::string_view> StoredPieces::piece(std::string_view name) {
    TRY(append(name, read_.emplace_back()));
    return std::string_view(read_.back());
}

std::vector<std::string> StoredPieces::chunk_names(std::uint64_t size, std::uint64_t first) {
    std::vector<std::string> names((size + kValueChunkBytes - 1) / kValueChunkBytes - first);
    for (std::size_t i = 0; i < names.size(); ++i)
        append_big(names[i], static_cast<std::uint32_t>(first + i));
    return names;
}

Status StoredPieces::append_range(std::uint64_t size, std::uint64_t begin, std::uint64_t end,
                                  std::string& out) {
    end = std::min(end, size);
    if (begin >= end) return {};
    const std::uint64_t first = begin / kValueChunkBytes;
    const std::vector<std::string> names = chunk_names(end, first);
    TRY(expect(std::vector<std::string_view>(names.begin(), names.end())));
    const std::size_t start = out.size();
    const std::uint64_t bytes =
        std::min(size - first * kValueChunkBytes, names.size() * kValueChunkBytes);
    out.reserve(start + bytes);
    for (const std::string& name : names) TRY(append(name, out));
    if (out.size() - start != bytes)
        return error(SqlState::kDataCorrupted,
                     "chunks of a large value of table \"{}\" have {} bytes instead of {}",
                     table_.name, out.size() - start, bytes);
    out.erase(start, begin % kValueChunkBytes).resize(start + (end - begin));
    return {};
}

Status StoredPieces::expect(std::span<const std::string_view> names) {
    expected_.clear();
    for (std::string_view name : names) expected_.push_back(key_of(name));
    expected_views_.assign(expected_.begin(), expected_.end());
    next_expected_ = 0;
    return {};
}

}  // namespace aerolith
