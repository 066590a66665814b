#include "storage/segments/packed_integers.h"

#include <algorithm>

namespace aerolith {
namespace {

template <class T>
void unpack_as(const PackedIntegers& integers, BlockRows rows, char* __restrict out) {
    integers.read([&](auto at) {
        if (rows.picked) {
            for (std::size_t i = 0; i < rows.count; ++i)
                store_little(out + i * sizeof(T), static_cast<T>(at(rows.picked[i])));
        } else {
            for (std::size_t i = 0; i < rows.count; ++i)
                store_little(out + i * sizeof(T), static_cast<T>(at(rows.from + i)));
        }
    });
}

}  // namespace

PackedIntegers::PackedIntegers(std::span<const std::int64_t> values) {
    if (values.empty()) return;
    const auto [least, greatest] = std::ranges::minmax(values);
    least_ = least;
    greatest_ = greatest;
    auto distance = [this](std::int64_t value) {
        return static_cast<std::uint64_t>(value) - static_cast<std::uint64_t>(least_);
    };
    if (least == greatest) return;
    width_ = std::bit_ceil((static_cast<std::size_t>(std::bit_width(distance(greatest))) + 7) / 8);
    // Each is stored whole, and the next one over what it does not need.
    bytes_.resize(values.size() * width_ + sizeof(std::uint64_t));
    for (std::size_t i = 0; i < values.size(); ++i)
        store_little(bytes_.data() + i * width_, distance(values[i]));
}

void PackedIntegers::unpack(BlockRows rows, std::size_t width, void* out) const {
    char* to = static_cast<char*>(out);
    switch (width) {
        case 1:
            return unpack_as<std::uint8_t>(*this, rows, to);
        case 2:
            return unpack_as<std::uint16_t>(*this, rows, to);
        case 4:
            return unpack_as<std::uint32_t>(*this, rows, to);
        default:
            return unpack_as<std::uint64_t>(*this, rows, to);
    }
}

}  // namespace aerolith
