#include "storage/segments/packed_bytes.h"

#include "common/assert.h"
#include "common/short_bytes.h"

namespace aerolith {

void PackedBytes::write(std::span<const std::string_view> values, std::string& out) {
    const std::size_t width = values.empty() ? 0 : values[0].size();
    const bool varies =
        std::ranges::any_of(values, [&](std::string_view value) { return value.size() != width; });
    append_little(out, static_cast<std::uint32_t>(values.size()));
    append_little(out, varies ? kVarying : static_cast<std::uint32_t>(width));
    std::size_t bytes = varies ? (values.size() + 1) * 4 : 0;
    const std::size_t starts_at = out.size(), bytes_at = starts_at + bytes;
    for (std::string_view value : values) bytes += value.size();
    out.resize(out.size() + bytes);
    std::uint32_t end = 0;
    for (std::size_t i = 0; i < values.size(); ++i) {
        copy_short(out.data() + bytes_at + end, values[i]);
        end += static_cast<std::uint32_t>(values[i].size());
        if (varies) store_little(out.data() + starts_at + i * 4 + 4, end);
    }
}

PackedBytes::PackedBytes(std::string_view& bytes)
    : count_(load_little<std::uint32_t>(bytes.data())),
      width_(load_little<std::uint32_t>(bytes.data() + 4)),
      bytes_(bytes.data() + 8) {
    if (width_ == kVarying)
        starts_ = std::exchange(bytes_, bytes_ + (count_ + 1) * sizeof(std::uint32_t));
    const char* end = count_ > 0 ? at(count_ - 1).end() : bytes_;
    bytes = {end, bytes.end()};
}

std::pair<std::uint32_t, bool> PackedBytes::find(std::string_view value, std::uint32_t from) const {
    DEBUG_ASSERT(from + 1 >= count_ || at(from) <= at(from + 1));
    auto order = [&](std::uint32_t row) { return compare_short(at(row), value); };
    std::uint32_t step = 8;
    for (; from + step < count_ && order(from + step) < 0; step *= 2) from += step;
    for (std::uint32_t last = std::min(from + step, count_); from < last;) {
        const std::uint32_t middle = (from + last) / 2;
        if (order(middle) < 0)
            from = middle + 1;
        else
            last = middle;
    }
    return {from, from < count_ && order(from) == 0};
}

void PackedBytes::unpack(BlockRows rows, std::string_view* out) const {
    const PackedBytes values = *this;  // a local copy cannot alias `out`
    for (std::size_t i = 0; i < rows.count; ++i) out[i] = values.at(rows[i]);
    // The hardware prefetcher only detects sequential access.
    constexpr std::size_t kLine = 64, kFetchedAhead = kLine;
    for (std::size_t i = 0; rows.picked && i < rows.count; ++i)
        for (std::size_t at = 0; at < std::min(out[i].size(), kFetchedAhead); at += kLine)
            __builtin_prefetch(out[i].data() + at, 0, 1);
}

}  // namespace aerolith
