#include "executor/keys/packed_key.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

TEST_CASE("packed keys keep their bytes, and differ where these do") {
    Arena arena;
    for (std::size_t size = 0; size <= 20; ++size) {
        std::string bytes;
        while (bytes.size() < size) bytes += static_cast<char>(0xFF - bytes.size());
        const PackedKey kept = PackedKey(std::string(bytes)).kept_in(arena);
        CHECK(kept.bytes() == bytes);
        CHECK(kept == PackedKey(bytes));
        CHECK(kept != PackedKey(bytes + '\0'));
        for (std::size_t at = 0; at < size; ++at)
            CHECK(kept != PackedKey(std::string(bytes).replace(at, 1, 1, '\0')));
    }
}

}  // namespace
}  // namespace aerolith
