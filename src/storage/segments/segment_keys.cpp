#include "storage/segments/segment_keys.h"

#include "common/assert.h"
#include "common/byte_numbers.h"
#include "common/short_bytes.h"
#include "storage/encoding/fields.h"

namespace aerolith {

SegmentKeys::SegmentKeys(std::span<const std::string_view> keys, std::vector<std::uint32_t> ends)
    : ends_(std::move(ends)) {
    std::vector<std::string_view> rests;
    for (std::uint32_t first = 0; const std::uint32_t end : ends_) {
        Block& block = blocks_.emplace_back(Block{first, end - first});
        rests.assign(keys.begin() + first, keys.begin() + end);
        first = end;
        if (!rests.empty()) {
            block.first_key = rests[0];
            block.prefix_size = static_cast<std::size_t>(
                std::ranges::mismatch(rests[0], rests.back()).in1 - rests[0].begin());
        }
        for (std::string_view& key : rests) key.remove_prefix(block.prefix_size);
        PackedBytes::write(rests, bytes_);
        if (rests.empty() || rests[0].size() > 8 ||
            std::ranges::any_of(rests, [&](auto key) { return key.size() != rests[0].size(); }))
            continue;
        block.key_width = rests[0].size();
        block.min_key = number_of_bytes(rests[0]);
        block.greatest_key = number_of_bytes(rests.back());
    }
    bytes_.shrink_to_fit();
    for (std::string_view rest = bytes_; Block & block : blocks_) block.keys = PackedBytes(rest);
}

SegmentKeys::SegmentKeys(std::vector<std::uint32_t> ends) : ends_(std::move(ends)) {
    for (std::uint32_t first = 0; const std::uint32_t end : ends_) {
        blocks_.push_back({first, end - first});
        first = end;
    }
}

SegmentKeys::SegmentKeys(std::vector<std::uint32_t> ends, std::string_view encoded)
    : ends_(std::move(ends)) {
    FieldReader reader(encoded);
    reader(blocks_, bytes_);
    ASSERT(reader.is_complete() && blocks_.size() == ends_.size());
    for (std::string_view rest = bytes_; Block & block : blocks_) block.keys = PackedBytes(rest);
}

std::string SegmentKeys::encode() const {
    return encode_fields(blocks_, bytes_);
}

std::size_t SegmentKeys::block_of(std::uint32_t row) const {
    return static_cast<std::size_t>(std::upper_bound(ends_.begin(), ends_.end() - 1, row) -
                                    ends_.begin());
}

[[gnu::flatten]] std::pair<std::uint32_t, bool> SegmentKeys::Block::find(std::string_view key,
                                                                         std::uint32_t from) const {
    if (!equal_short(key.substr(0, prefix_size), {first_key.data(), prefix_size}))
        return {rows, false};
    key.remove_prefix(prefix_size);
    if (key_width == 0 || key.size() != key_width) return keys.find(key, from);
    const std::uint64_t number = number_of_bytes(key);
    if (number > greatest_key) return {rows, false};
    const std::uint64_t gaps = greatest_key - min_key - (rows - 1), latest = number - min_key;
    if (gaps == 0) return {static_cast<std::uint32_t>(latest), true};
    const auto earliest = static_cast<std::uint32_t>(latest - std::min(latest, gaps));
    return keys.find(key, std::max(from, earliest));
}

SegmentKeys::Place SegmentKeys::find(std::string_view key) const {
    DEBUG_ASSERT(has_keys());
    const auto behind = std::ranges::partition_point(
        blocks_, [&](const Block& block) { return compare_short(block.first_key, key) <= 0; });
    if (behind == blocks_.begin()) return {0, false};
    const auto [row, is_taken] = behind[-1].find(key, 0);
    return {behind[-1].first + row, is_taken};
}

}  // namespace aerolith
