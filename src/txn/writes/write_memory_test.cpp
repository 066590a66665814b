#include "txn/writes/write_memory.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

TEST_CASE("a transaction spills at the limit, and earlier when the node's buffers are full") {
    constexpr std::size_t kMegabyte = 1 << 20;
    WriteMemory memory(16 * kMegabyte);
    WriteMemory::Share first(memory), second(memory), third(memory);
    CHECK(first.grow_to(16 * kMegabyte));
    CHECK_FALSE(first.grow_to(16 * kMegabyte + 1));
    CHECK(second.grow_to(16 * kMegabyte));
    CHECK(third.grow_to(kMegabyte));
    CHECK_FALSE(third.grow_to(2 * kMegabyte));
    first.release();
    CHECK(third.grow_to(3 * kMegabyte));
    CHECK(memory.used() == 19 * kMegabyte);
}

}  // namespace
}  // namespace aerolith
