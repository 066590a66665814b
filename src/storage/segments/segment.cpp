#include "storage/segments/segment.h"

#include <xxhash.h>
#include <algorithm>

#include "common/assert.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_format.h"

namespace aerolith {
namespace {

struct SegmentRows {
    Arena arena{1u << 20};
    std::vector<std::string_view> keys, values;
};

/// Reads the rows of the segment's span, and shortens the span if the segment fills up.
Status read_rows(OrderedStore& store, SegmentSizes sizes, Segment& segment, SegmentRows& rows) {
    auto stored =
        store.iterate(Family::kRows, segment.span.start, segment.span.end, Caching::kNoFill);
    std::size_t bytes = 0, deletions = 0;
    for (stored->seek(segment.span.start); stored->valid(); stored->next()) {
        if (std::max(rows.keys.size(), deletions) >= sizes.rows || bytes >= sizes.bytes) {
            segment.span.end = stored->key();
            break;
        }
        const VersionHead head = TRY(read_version_head(stored->value()));
        segment.newest = std::max(segment.newest, head.timestamp);
        deletions += head.deleted;
        if (head.deleted) continue;
        const std::string_view row = stored->value().substr(VersionHead::kBytes);
        TRY(segment.shape->check(row));
        if (row.size() > sizes.bytes)
            return Error(SqlState::kProgramLimitExceeded,
                         "row is too large for a columnar segment");
        rows.keys.push_back(rows.arena.copy(stored->key()));
        rows.values.push_back(rows.arena.copy(row));
        for (const std::string_view part : {rows.keys.back(), row})
            segment.digest = XXH3_64bits_withSeed(part.data(), part.size(), segment.digest);
        bytes += rows.keys.back().size() + row.size();
    }
    return stored->status();
}

std::vector<std::uint32_t> block_ends(std::span<const std::string_view> rows, SegmentSizes sizes) {
    std::vector<std::uint32_t> ends;
    std::uint32_t end = 0;
    do {
        const std::size_t last = std::min(rows.size(), end + sizes.block_rows);
        for (std::size_t bytes = 0; end < last && bytes < sizes.block_bytes;)
            bytes += rows[end++].size();
        ends.push_back(end);
    } while (end < rows.size());
    return ends;
}

SegmentColumnPtr make_column(const Segment& segment, std::size_t column,
                             std::span<const RowValue> values, StringCompression texts) {
    const RowShape::Column& of = segment.shape->column(column);
    return std::make_shared<const SegmentColumn>(
        of, SegmentColumn::write(of, values, segment.keys->ends(), texts));
}

SegmentColumnPtr updated_column(const Segment& segment, std::size_t column,
                                std::span<const PlacedChange> changes) {
    std::vector<SegmentColumn::ScratchSpace> rooms(segment.rows());
    std::vector<RowValue> values(segment.rows());
    for (std::size_t number = 0; const SegmentKeys::Block& block : segment.keys->blocks()) {
        for (std::uint32_t row = 0, at = block.first; row < block.rows; ++row, ++at)
            values[at] = segment.columns[column]->value(number, row, rooms[at]);
        ++number;
    }
    for (const PlacedChange& change : changes)
        values[change.place.row] = segment.shape->value(change.row, column);
    const bool is_compressed = segment.columns[column]->form() == SegmentColumn::Form::kSymbols;
    return make_column(segment, column, values,
                       is_compressed ? StringCompression::kCompressed : StringCompression::kPlain);
}

}  // namespace

Result<SegmentPtr> Segment::build(OrderedStore& store, KeySpan span, RowShapePtr shape,
                                  ColumnMask wanted, SegmentSizes sizes, StringCompression texts,
                                  const Segment* earlier) {
    auto segment = std::make_shared<Segment>(Segment{std::move(span), std::move(shape)});
    const std::string formed =
        encode_fields(segment->shape->columns(), sizes.block_rows, sizes.block_bytes);
    segment->digest = XXH3_64bits(formed.data(), formed.size());
    SegmentRows rows;
    TRY(read_rows(store, sizes, *segment, rows));
    segment->keys = std::make_shared<const SegmentKeys>(rows.keys, block_ends(rows.values, sizes));
    segment->columns.resize(segment->shape->size());
    if (earlier && earlier->digest == segment->digest) {
        segment->columns = earlier->columns;
        segment->built = earlier->built;
    }
    std::vector<RowValue> values(rows.values.size());
    for (std::size_t column = 0; column < segment->shape->size(); ++column) {
        if (!wanted.has(column) || segment->built.has(column)) continue;
        for (std::size_t row = 0; row < values.size(); ++row)
            values[row] = segment->shape->value(rows.values[row], column);
        segment->columns[column] = make_column(*segment, column, values, texts);
    }
    segment->built.add(wanted);
    return SegmentPtr(std::move(segment));
}

SegmentPtr Segment::outline() const {
    auto copy = std::make_shared<Segment>(*this);
    copy->keys = std::make_shared<const SegmentKeys>(keys->ends());
    std::ranges::fill(copy->columns, nullptr);
    return copy;
}

bool Segment::is_loaded(ColumnMask wanted, bool with_keys) const {
    for (std::size_t column = 0; column < columns.size(); ++column)
        if (wanted.has(column) && !columns[column]) return false;
    return !with_keys || keys->has_keys();
}

PlacedChange Segment::place(const RowChange& change) const {
    PlacedChange placed{change, keys->find(change.key), ColumnMask::all()};
    if (!placed.is_update() || !shape->check(change.row).ok()) return placed;
    placed.differs = {};
    const std::size_t block = keys->block_of(placed.place.row);
    const std::uint32_t row = placed.place.row - keys->blocks()[block].first;
    SegmentColumn::ScratchSpace room;
    auto is_alike = [&](std::size_t column) {
        const RowValue had = columns[column]->value(block, row, room),
                       has = shape->value(change.row, column);
        return had.is_null == has.is_null && (had.is_null || had.bytes == has.bytes);
    };
    for (std::size_t column = 0; column < columns.size(); ++column)
        if (!columns[column] || !is_alike(column)) placed.differs.add(ColumnMask::of(column));
    return placed;
}

SegmentPtr Segment::updated(std::span<const PlacedChange> changes) const {
    DEBUG_ASSERT(std::ranges::is_sorted(changes, {}, [](const PlacedChange& change) {
        return std::pair(change.key, change.commit);
    }));
    if (!is_loaded(built, true)) return nullptr;
    auto next = std::make_shared<Segment>(*this);
    next->digest = 0;
    ColumnMask changed;
    for (const PlacedChange& change : changes) {
        if (!change.is_update() || !shape->check(change.row).ok()) return nullptr;
        changed.add(change.differs);
        next->newest = std::max(next->newest, change.commit);
    }
    for (std::size_t column = 0; column < columns.size(); ++column)
        if (changed.has(column) && columns[column])
            next->columns[column] = updated_column(*this, column, changes);
    return next;
}

std::size_t Segment::memory() const {
    std::size_t bytes = keys->memory();
    for (const SegmentColumnPtr& column : columns) bytes += column ? column->memory() : 0;
    return bytes;
}

}  // namespace aerolith
