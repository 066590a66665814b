#include "storage/segments/packed_bytes.h"

namespace aerolith {

PackedBytes::PackedBytes(std::span<const std::string_view> values) {
    std::vector<std::int64_t> starts(values.size() + 1);
    for (std::size_t i = 0; i < values.size(); ++i)
        starts[i + 1] = starts[i] + static_cast<std::int64_t>(values[i].size());
    starts_ = PackedIntegers(starts);
    bytes_.reserve(static_cast<std::size_t>(starts.back()));
    for (std::string_view value : values) bytes_.insert(bytes_.end(), value.begin(), value.end());
}

std::string_view PackedBytes::at(std::size_t i) const {
    std::string_view value;
    unpack({static_cast<std::uint32_t>(i), 1}, &value);
    return value;
}

void PackedBytes::unpack(BlockRows rows, std::string_view* out) const {
    starts_.read([&, bytes = bytes_.data()](auto start) {
        for (std::size_t i = 0; i < rows.count; ++i) {
            const std::size_t row = rows[i];
            out[i] = {bytes + start(row), static_cast<std::size_t>(start(row + 1) - start(row))};
        }
    });
}

}  // namespace aerolith
