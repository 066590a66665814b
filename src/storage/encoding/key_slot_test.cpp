#include "storage/encoding/key_slot.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

#include "storage/encoding/key_codec.h"

namespace aerolith {
namespace {

TEST_CASE("slots of keys are what they were") {
    CHECK(key_slot("") == 61392);
    CHECK(key_slot("a") == 33442);
    CHECK(key_slot(std::string_view("\x80\0\0\1", 4)) == 49487);
}

TEST_CASE("ascending keys are spread evenly over the slots") {
    constexpr int kKeys = 64 * 1000, kParts = 64;
    std::vector<int> parts(kParts);
    for (std::int32_t number = 0; number < kKeys; ++number) {
        std::string key;
        KeyWriter(key).int32(number);
        ++parts[key_slot(key) / (kSlotCount / kParts)];
    }
    CHECK(std::ranges::min(parts) > 850);
    CHECK(std::ranges::max(parts) < 1150);
}

}  // namespace
}  // namespace aerolith
