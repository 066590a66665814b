#include "storage/segments/packed_integers.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

#include "runtime/random.h"

namespace aerolith {
namespace {

template <class T>
void check_unpacked(const PackedIntegers& packed, const std::vector<std::int64_t>& values,
                    BlockRows rows) {
    std::vector<T> got(rows.count), wanted;
    packed.unpack(rows, sizeof(T), got.data());
    for (std::size_t i = 0; i < rows.count; ++i) wanted.push_back(static_cast<T>(values[rows[i]]));
    REQUIRE(got == wanted);
}

TEST_CASE("packed integers of any range come back, in runs or not, all or some") {
    SeededRandom random(1);
    for (unsigned bits = 0; bits <= 64; ++bits) {
        for (const std::uint64_t run : {1, 300}) {
            INFO(bits, " bits, runs of ", run);
            const std::uint64_t least = random.next();
            std::vector<std::int64_t> values(1 + random.below(2048));
            std::uint64_t distance = 0;
            for (std::int64_t& value : values) {
                if (bits > 0 && random.below(run) == 0) distance = random.next() >> (64 - bits);
                value = static_cast<std::int64_t>(least + distance);
            }
            std::string bytes;
            PackedIntegers::write(values, bytes);
            std::string_view rest = bytes;
            const PackedIntegers packed(rest);
            CHECK(rest.empty());
            CHECK(packed.least() == std::ranges::min(values));
            CHECK(packed.greatest() == std::ranges::max(values));
            CHECK(bytes.size() <= 64 + (run > 1 ? 400 : values.size() * bits / 8 * 4 / 3));

            const auto size = static_cast<std::uint32_t>(values.size());
            const auto from = static_cast<std::uint32_t>(random.below(size));
            // Rows of a delta stand in the place of any.
            std::vector<std::uint32_t> picked(100);
            for (std::uint32_t& row : picked) row = static_cast<std::uint32_t>(random.below(size));
            for (const BlockRows rows : {BlockRows{0, size}, BlockRows{from, size - from},
                                         BlockRows{0, 100, picked.data()}}) {
                check_unpacked<std::int64_t>(packed, values, rows);
                check_unpacked<std::int32_t>(packed, values, rows);
                check_unpacked<std::int16_t>(packed, values, rows);
                check_unpacked<std::int8_t>(packed, values, rows);
            }
        }
    }
}

}  // namespace
}  // namespace aerolith
