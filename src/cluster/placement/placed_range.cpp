#include "cluster/placement/placed_range.h"

#include <algorithm>

#include "common/bytes.h"

namespace aerolith {

namespace {
constexpr std::uint8_t kFills = 1, kLeaves = 2;
constexpr std::size_t kHolderBytes = 8 + 1 + 8 + 8;
}  // namespace

const RowHolder* PlacedRange::find(RaftNode node) const {
    const auto found = std::ranges::find(holders, node, &RowHolder::node);
    return found == holders.end() ? nullptr : &*found;
}

RowHolder* PlacedRange::find(RaftNode node) {
    return const_cast<RowHolder*>(std::as_const(*this).find(node));
}

bool PlacedRange::operator==(const PlacedRange& other) const {
    return span.start == other.span.start && span.end == other.span.end &&
           replicas == other.replicas && holders == other.holders && labels == other.labels;
}

PlacedRanges::const_iterator range_from(const PlacedRanges& ranges, std::string_view key) {
    return std::ranges::partition_point(
        ranges, [key](const PlacedRange& range) { return range.span.end <= key; });
}

const PlacedRange* range_of(const PlacedRanges& ranges, std::string_view key) {
    const auto found = range_from(ranges, key);
    return found != ranges.end() && found->span.contains(key) ? &*found : nullptr;
}

void put_range(PlacedRanges& ranges, PlacedRange range) {
    auto first = std::ranges::partition_point(
        ranges, [&](const PlacedRange& other) { return other.span.start < range.span.start; });
    auto last = first;
    while (last != ranges.end() && last->span.start < range.span.end) ++last;
    ranges.insert(ranges.erase(first, last), std::move(range));
}

std::string encode_range(const PlacedRange& range) {
    ByteWriter writer;
    writer.put(std::string_view(range.span.start)).put(std::string_view(range.span.end));
    writer.put(range.replicas).put(static_cast<std::uint32_t>(range.holders.size()));
    for (const RowHolder& holder : range.holders) {
        const int flags = (holder.fills ? kFills : 0) | (holder.leaves ? kLeaves : 0);
        writer.put(holder.node).put(static_cast<std::uint8_t>(flags));
        writer.put(holder.since.value).put(holder.applies);
    }
    writer.put(std::string_view(to_string(range.labels)));
    return writer.take();
}

Result<PlacedRange> decode_range(std::string_view bytes) {
    ByteReader reader(bytes);
    PlacedRange range;
    range.span.start = TRY(reader.get_string());
    range.span.end = TRY(reader.get_string());
    range.replicas = TRY(reader.get<std::uint32_t>());
    const auto count = TRY(reader.get<std::uint32_t>());
    if (range.span.start >= range.span.end || reader.rest().size() / kHolderBytes < count)
        return Error(SqlState::kDataCorrupted, "stored row placement is corrupt");
    for (std::uint32_t i = 0; i < count; ++i) {
        RowHolder holder;
        holder.node = TRY(reader.get<std::uint64_t>());
        const auto flags = TRY(reader.get<std::uint8_t>());
        holder.fills = (flags & kFills) != 0;
        holder.leaves = (flags & kLeaves) != 0;
        holder.since.value = TRY(reader.get<std::uint64_t>());
        holder.applies = TRY(reader.get<std::uint64_t>());
        range.holders.push_back(holder);
    }
    range.labels = TRY(parse_labels(TRY(reader.get_string())));
    return range;
}

}  // namespace aerolith
