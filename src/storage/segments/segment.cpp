#include "storage/segments/segment.h"

#include <ranges>

#include "common/byte_numbers.h"
#include "common/huge_pages.h"
#include "common/short_bytes.h"
#include "storage/mvcc_format.h"

namespace aerolith {

struct Segment::Rows {
    Arena arena{1u << 20};
    std::vector<std::string_view> keys, values;
};

Result<SegmentPtr> Segment::build(OrderedStore& store, KeySpan span, RowShapePtr shape,
                                  SegmentSizes sizes) {
    std::shared_ptr<Segment> segment(new Segment(std::move(span), std::move(shape)));
    Rows rows;
    TRY(segment->read(store, sizes, rows));
    segment->cut_into_blocks(rows, sizes);
    for (std::size_t column = 0; column < segment->shape_->size(); ++column)
        segment->add_column(rows, column);
    return SegmentPtr(std::move(segment));
}

Status Segment::read(OrderedStore& store, SegmentSizes sizes, Rows& rows) {
    auto stored = store.iterate(Family::kRows, span_.start, span_.end, Caching::kSpare);
    std::size_t bytes = 0, deletions = 0;
    for (stored->seek(span_.start); stored->valid(); stored->next()) {
        if (std::max(rows.keys.size(), deletions) >= sizes.rows || bytes >= sizes.bytes) {
            span_.end = stored->key();
            break;
        }
        const VersionHead head = TRY(read_version_head(stored->value()));
        newest_ = std::max(newest_, head.timestamp);
        deletions += head.deleted;
        if (head.deleted) continue;
        const std::string_view row = stored->value().substr(VersionHead::kBytes);
        TRY(shape_->check(row));
        if (row.size() > sizes.bytes)
            return Error(SqlState::kProgramLimitExceeded, "row is too long for a segment");
        rows.keys.push_back(rows.arena.copy(stored->key()));
        rows.values.push_back(rows.arena.copy(row));
        bytes += rows.keys.back().size() + row.size();
    }
    return stored->status();
}

char* Segment::make_room(std::size_t bytes) {
    char* room = rooms_.emplace_back(std::make_unique_for_overwrite<char[]>(bytes)).get();
    prefer_huge_pages(room, bytes);
    return room;
}

void Segment::cut_into_blocks(const Rows& rows, SegmentSizes sizes) {
    std::size_t end = 0;
    do {
        const std::size_t first = end;
        for (std::size_t bytes = 0;
             end < rows.keys.size() && end - first < sizes.block_rows && bytes < sizes.block_bytes;)
            bytes += rows.values[end++].size();
        Block& block = blocks_.emplace_back(
            Block{static_cast<std::uint32_t>(first), static_cast<std::uint32_t>(end - first)});
        if (first == end) break;
        std::vector<std::string_view> keys(&rows.keys[first], &rows.keys[end - 1] + 1);
        block.key_prefix.assign(keys[0].begin(), std::ranges::mismatch(keys[0], keys.back()).in1);
        block.first_key = keys[0];
        for (std::string_view& key : keys) key.remove_prefix(block.key_prefix.size());
        if (keys[0].size() <= 8 &&
            std::ranges::all_of(keys, [&](auto key) { return key.size() == keys[0].size(); })) {
            block.key_width = keys[0].size();
            block.least_key = number_of_bytes(keys[0]);
            block.greatest_key = number_of_bytes(keys.back());
        }
        std::size_t key_bytes = 0;
        for (std::string_view key : keys) key_bytes += key.size();
        char* room = make_room(key_bytes);
        block.keys = PackedBytes(keys, room);
        bytes_ += sizeof block + block.keys.bytes();
    } while (end < rows.keys.size());
}

void Segment::add_column(const Rows& rows, std::size_t column) {
    std::vector<RowValue> values(rows.values.size());
    for (std::size_t row = 0; row < values.size(); ++row)
        values[row] = shape_->value(rows.values[row], column);
    const PhysicalKind kind = shape_->kind(column);
    std::vector<std::int64_t> codes;
    const std::optional<Dictionary>& dictionary = dictionaries_.emplace_back(
        kind == PhysicalKind::kVariable ? Dictionary::of(values, codes) : std::nullopt);
    if (dictionary) bytes_ += dictionary->entries().bytes_reserved();
    std::size_t text_bytes = 0;
    if (!dictionary && !ColumnBlock::has_integers(kind))
        for (const RowValue& value : values) text_bytes += value.bytes.size();
    char* room = make_room(text_bytes);
    for (Block& block : blocks_) {
        if (dictionary)
            block.columns.emplace_back(std::span(codes).subspan(block.first, block.rows));
        else
            block.columns.emplace_back(kind, std::span(values).subspan(block.first, block.rows),
                                       room);
        bytes_ += block.columns.back().bytes();
    }
}

std::pair<std::uint32_t, bool> Segment::Block::find(std::string_view key,
                                                    std::uint32_t from) const {
    if (compare_short(key.substr(0, key_prefix.size()), key_prefix) != 0) return {rows, false};
    key.remove_prefix(key_prefix.size());
    if (key_width == 0 || key.size() != key_width) return keys.find(key, from, rows);
    const std::uint64_t number = number_of_bytes(key);
    if (number > greatest_key) return {rows, false};
    const std::uint64_t gaps = greatest_key - least_key - (rows - 1), latest = number - least_key;
    if (gaps == 0) return {static_cast<std::uint32_t>(latest), true};
    const auto earliest = static_cast<std::uint32_t>(latest - std::min(latest, gaps));
    return keys.find(key, std::max(from, earliest), rows);
}

Segment::Place Segment::find(std::string_view key) const {
    auto order = [key](const Block& block, std::size_t row) {
        const std::string& prefix = block.key_prefix;
        if (const int first = prefix.compare(key.substr(0, prefix.size()))) return first;
        return block.keys.at(row).compare(key.substr(prefix.size()));
    };
    const auto block = std::ranges::partition_point(blocks_, [&](const Block& candidate) {
        return candidate.rows == 0 || order(candidate, candidate.rows - 1) < 0;
    });
    if (block == blocks_.end()) return {rows(), false};
    const auto all = std::views::iota(0u, block->rows);
    const std::uint32_t row = *std::ranges::partition_point(
        all, [&](std::uint32_t candidate) { return order(*block, candidate) < 0; });
    return {block->first + row, order(*block, row) == 0};
}

}  // namespace aerolith
