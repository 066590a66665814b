#include "executor/overflow/overflow_reader.h"

#include "common/scoped_value.h"

namespace aerolith {
namespace {

bool contains_references(const Vector& column, std::size_t rows) {
    if (column.decimal_form() || column.wide_form()) return false;
    VectorView values = column.view();
    // Expressions are evaluated for all entries of a dictionary, even for those that no row uses.
    if (column.dictionary_size() > 0) {
        rows = column.dictionary_size();
        values.selection = nullptr;
    }
    for (std::size_t row = 0; row < rows; ++row) {
        const std::string_view& value = values.get<std::string_view>(row);
        if (value.size() == ValueReference::kBytes && !values.is_null(row) &&
            ValueReference::matches(value)) [[unlikely]]
            return true;
    }
    return false;
}

}  // namespace

OverflowReader::OverflowReader(const TableFormat& format, std::span<const std::int16_t> numbers,
                               Transaction& transaction, std::span<const std::int16_t> unread)
    : table_(format.table()), transaction_(transaction) {
    for (std::uint32_t slot = 0; table_.overflow != 0 && slot < numbers.size(); ++slot)
        if (format.is_large_column(numbers[slot]) && std::ranges::count(unread, numbers[slot]) == 0)
            slots_.push_back(slot);
}

void OverflowReader::skip(std::size_t slot) {
    if (const auto found = std::ranges::find(slots_, slot); found != slots_.end())
        slots_.erase(found);
}

bool OverflowReader::has_references(const Chunk& rows, std::size_t slot) const {
    return std::ranges::count(slots_, slot) > 0 &&
           contains_references(rows.columns[slot], rows.size);
}

bool OverflowReader::has_references(const Chunk& rows) const {
    return std::ranges::any_of(slots_, [&](std::uint32_t slot) {
        return contains_references(rows.columns[slot], rows.size);
    });
}

const OverflowReader::Parts* OverflowReader::parts_of(std::size_t slot, std::size_t row) const {
    const auto found = parts_.find(slot);
    if (found == parts_.end()) return nullptr;
    const auto next = found->second.upper_bound(row);
    return next == found->second.begin() ? nullptr : &std::prev(next)->second;
}

Status OverflowReader::read_value(const ValueReference& reference, const Parts* parts,
                                  const Snapshot& snapshot, std::string& out) {
    StoredPieces pieces(table_, reference.number, transaction_, snapshot, expected_);

    if (reference.form == ValueReference::Form::kDocument &&
        !(parts && parts->of_chunks.is_reference())) {
        TRY(join_document(reference.top, parts ? parts->of_documents : DocumentParts::whole(),
                          pieces, out));
    } else if (parts && !parts->of_chunks.is_whole()) {
        TRY(parts->of_chunks.read(parts->type, reference, pieces, out));
    } else {
        ++values_read_;
        out.clear();
        return pieces.append_range(reference.size, 0, reference.size, out);
    }
    values_read_ += pieces.read_so_far() > 0;
    pieces_read_ += pieces.read_so_far();
    return {};
}

Result<Chunk> OverflowReader::read_from(const Chunk& rows, std::size_t first, std::size_t max_bytes,
                                        const SnapshotOf& snapshot_of) {
    const auto values = std::make_shared<std::deque<std::string>>();
    std::map<std::size_t, Vector> columns;
    for (const std::uint32_t slot : slots_) {
        if (!contains_references(rows.columns[slot], rows.size)) continue;
        Vector& column = columns[slot] =
            Vector(rows.columns[slot].type(), Physical::kBytes, rows.size - first);
        column.keep_alive(rows.columns[slot]);
        column.keep_alive(values);
    }
    auto taken = std::make_shared<Selection>();
    for (std::size_t row = first, bytes = 0; row < rows.size && bytes < max_bytes; ++row) {
        taken->push_back(static_cast<std::uint32_t>(row));
        for (auto& [slot, column] : columns) {
            const VectorView stored = rows.columns[slot].view();
            if (stored.is_null(row)) {
                column.set_null(row - first);
                continue;
            }
            std::string_view value = stored.get<std::string_view>(row);
            if (ValueReference::matches(value)) {
                TRY(read_value(ValueReference::decode(value), parts_of(slot, row),
                               TRY(snapshot_of(row)), values->emplace_back()));
                value = values->back();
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

std::vector<std::string> OverflowReader::first_keys(const Chunk& rows,
                                                    const Snapshot& snapshot) const {
    constexpr std::size_t kMaxValueBytes = 512 << 10;
    std::vector<std::uint32_t> slots(slots_.begin(), slots_.end());
    std::erase_if(slots, [&](std::uint32_t slot) { return !has_references(rows, slot); });

    std::vector<std::string> keys;
    for (std::size_t row = 0; row < rows.size; ++row)
        for (const std::uint32_t slot : slots) {
            const VectorView stored = rows.columns[slot].view();
            if (stored.is_null(row) || !ValueReference::matches(stored.get<std::string_view>(row)))
                continue;
            const auto value = ValueReference::decode(stored.get<std::string_view>(row));
            const StoredPieces pieces(table_, value.number, transaction_, snapshot);
            const Parts* parts = parts_of(slot, row);
            if (parts && parts->of_chunks.is_reference()) continue;
            if (value.form != ValueReference::Form::kChunks)
                keys.push_back(pieces.key_of(value.top));
            else if (const auto [begin, end] =
                         parts ? parts->of_chunks.first_range(parts->type, value)
                               : ValueWindow::Range{0, value.size};
                     begin < end && end - begin <= kMaxValueBytes)
                for (const std::string& name :
                     StoredPieces::chunk_names(end, begin / kValueChunkBytes))
                    keys.push_back(pieces.key_of(name));
        }
    return keys;
}

Result<bool> OverflowReader::read(const Chunk& rows, const Snapshot& snapshot, const Taker& take,
                                  ReadBatcher* batcher) {
    const bool are_whole = !has_references(rows);
    const std::vector<std::string> keys =
        batcher && !are_whole ? first_keys(rows, snapshot) : std::vector<std::string>();
    if (batcher && batcher->is_dry_run()) {
        RowBuffer unused;
        for (const std::string& key : keys) TRY(transaction_.get(snapshot, key, unused, batcher));
        return false;
    }
    const std::vector<std::string_view> views(keys.begin(), keys.end());
    std::optional<ExpectedPieces> expected;
    if (batcher) expected.emplace(*batcher, views);
    const ScopedValue expecting(expected_, expected ? &*expected : nullptr);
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
    if (!has_references(rows)) return {};
    rows = TRY(read_from(rows, 0, SIZE_MAX, [&](std::size_t row) {
        return transaction_.snapshot_with(versions[row]);
    }));
    return {};
}

}  // namespace aerolith
