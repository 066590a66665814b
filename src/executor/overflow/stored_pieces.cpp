#include "executor/overflow/stored_pieces.h"

#include "common/stop_point.h"
#include "executor/rows/table_format.h"
#include "types/own/own_types.h"

namespace aerolith {

bool holds_documents(const ColumnDescriptor& column) {
    return base_type(column.type).oid == type_oid::kJsonb;
}

DocumentRoot DocumentRoot::decode(std::string_view stored) {
    return {load_big<std::uint64_t>(stored.data() + 1),
            std::string(stored.substr(kBytes - kPieceNameBytes))};
}

std::string DocumentRoot::encode() const {
    std::string stored(1, '\x80');
    append_big(stored, number);
    return stored += top;
}

StoredPieces::StoredPieces(const RelationDescriptor& table, std::uint64_t number,
                           Transaction& transaction, const Snapshot& snapshot)
    : table_(table),
      prefix_(index_prefix(table.overflow)),
      transaction_(transaction),
      snapshot_(snapshot) {
    append_big(prefix_, number);
}

Result<std::string_view> StoredPieces::piece(std::string_view name) {
    stop_point();
    const std::string key = key_of(name);
    RowBuffer& bytes = read_.emplace_back();
    // The transaction may have changed a version that is newer than its snapshot, and kept pieces
    // of that. A name has the same bytes at all times.
    if (TRY(transaction_.get(snapshot_, key, bytes, &ahead_)) ||
        TRY(transaction_.get({transaction_.visible(), snapshot_.visible_before}, key, bytes)))
        return bytes.view();
    return error(SqlState::kDataCorrupted, "a large document of table \"{}\" lacks a piece",
                 table_.name);
}

Status StoredPieces::expect(std::span<const std::string_view> names) {
    if (!may_be_away(table_)) return {};
    std::vector<std::string> keys;
    for (std::string_view name : names) keys.push_back(key_of(name));
    ahead_.clear(snapshot_.timestamp);
    return transaction_.get_ahead(snapshot_, std::move(keys), ahead_);
}

}  // namespace aerolith
