#include "executor/overflow/overflow_reader.h"

namespace aerolith {

OverflowReader::OverflowReader(const RelationDescriptor& table,
                               std::span<const std::int16_t> numbers, Transaction& transaction)
    : table_(table), transaction_(transaction) {
    for (std::size_t slot = 0; table.overflow != 0 && slot < numbers.size(); ++slot)
        if (numbers[slot] > 0 && holds_documents(table.column(numbers[slot])))
            parts_.emplace(slot, DocumentParts::whole());
}

bool OverflowReader::has_roots(const Chunk& rows, std::size_t slot) const {
    if (!has_documents(slot)) return false;
    const VectorView values = rows.columns[slot].view();
    for (std::size_t row = 0; row < rows.size; ++row)
        if (!values.is_null(row) && DocumentRoot::is_one(values.get<std::string_view>(row)))
            return true;
    return false;
}

bool OverflowReader::has_roots(const Chunk& rows) const {
    return std::ranges::any_of(parts_, [&](auto& slot) { return has_roots(rows, slot.first); });
}

Result<Chunk> OverflowReader::read_from(const Chunk& rows, std::size_t first,
                                        std::size_t most_bytes, const SnapshotOf& snapshot_of) {
    const auto documents = std::make_shared<std::deque<std::string>>();
    std::map<std::size_t, Vector> columns;
    for (const auto& [slot, parts] : parts_) {
        Vector& column = columns[slot] =
            Vector(rows.columns[slot].type(), Physical::kBytes, rows.size - first);
        column.keep_alive(rows.columns[slot]);
        column.keep_alive(documents);
    }
    auto taken = std::make_shared<Selection>();
    for (std::size_t row = first, bytes = 0; row < rows.size && bytes < most_bytes; ++row) {
        taken->push_back(static_cast<std::uint32_t>(row));
        for (auto& [slot, column] : columns) {
            const VectorView stored = rows.columns[slot].view();
            if (stored.is_null(row)) {
                column.set_null(row - first);
                continue;
            }
            std::string_view value = stored.get<std::string_view>(row);
            if (DocumentRoot::is_one(value)) {
                const DocumentRoot root = DocumentRoot::decode(value);
                StoredPieces pieces(table_, root.number, transaction_, TRY(snapshot_of(row)));
                TRY(join_document(root.top, parts_.at(slot), pieces, documents->emplace_back()));
                pieces_read_ += pieces.read_so_far();
                value = documents->back();
            }
            column.data<std::string_view>()[row - first] = value;
            bytes += value.size();
        }
    }
    Chunk some = rows;
    if (taken->size() < rows.size) some.select(taken);
    for (auto& [slot, column] : columns) some.columns[slot] = std::move(column);
    return some;
}

Result<bool> OverflowReader::read(const Chunk& rows, const Snapshot& snapshot, const Taker& take) {
    const bool are_whole = !has_roots(rows);
    for (std::size_t first = 0; first < rows.size;) {
        Chunk some = are_whole ? rows : TRY(read_from(rows, first, kVectorBytes, [&](std::size_t) {
            return Result<Snapshot>(snapshot);
        }));
        const std::size_t begin = std::exchange(first, first + some.size);
        if (!TRY(take(some, begin))) return false;
    }
    return true;
}

Status OverflowReader::read_latest(Chunk& rows, std::span<const LatestVersion> versions) {
    if (!has_roots(rows)) return {};
    rows = TRY(read_from(rows, 0, SIZE_MAX, [&](std::size_t row) {
        return transaction_.snapshot_with(versions[row]);
    }));
    return {};
}

}  // namespace aerolith
