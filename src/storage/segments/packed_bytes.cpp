#include "storage/segments/packed_bytes.h"
#include "common/short_bytes.h"

namespace aerolith {

PackedBytes::PackedBytes(std::span<const std::string_view> values, char*& room) : bytes_(room) {
    std::vector<std::int64_t> starts(values.size() + 1);
    for (std::size_t i = 0; i < values.size(); ++i)
        starts[i + 1] = starts[i] + static_cast<std::int64_t>(values[i].size());
    starts_ = PackedIntegers(starts);
    for (std::string_view value : values) room += value.copy(room, value.size());
}

std::string_view PackedBytes::at(std::size_t i) const {
    std::string_view value;
    unpack({static_cast<std::uint32_t>(i), 1}, &value);
    return value;
}

std::pair<std::uint32_t, bool> PackedBytes::find(std::string_view value, std::uint32_t from,
                                                 std::uint32_t end) const {
    return starts_.read([&, bytes = bytes_](auto start) {
        auto order = [&](std::uint32_t row) {
            return compare_short({bytes + start(row), bytes + start(row + 1)}, value);
        };
        std::uint32_t step = 8;
        for (; from + step < end && order(from + step) < 0; step *= 2) from += step;
        for (std::uint32_t last = std::min(from + step, end); from < last;) {
            const std::uint32_t middle = (from + last) / 2;
            if (order(middle) < 0)
                from = middle + 1;
            else
                last = middle;
        }
        return std::pair(from, from < end && order(from) == 0);
    });
}

void PackedBytes::unpack(BlockRows rows, std::string_view* out) const {
    starts_.read([&, bytes = bytes_](auto start) {
        for (std::size_t i = 0; i < rows.count; ++i) {
            const std::size_t row = rows[i];
            out[i] = {bytes + start(row), static_cast<std::size_t>(start(row + 1) - start(row))};
        }
    });
    // The processor foresees only what follows each other.
    constexpr std::size_t kLine = 64, kFetchedAhead = 6 * kLine;
    for (std::size_t i = 0; rows.picked && i < rows.count; ++i)
        for (std::size_t at = 0; at < std::min(out[i].size(), kFetchedAhead); at += kLine)
            __builtin_prefetch(out[i].data() + at, 0, 1);
}

}  // namespace aerolith
