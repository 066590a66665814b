// The entries that a faulty leader can log in byzantine mode, for the system group and for a commit group.
#include <cstdio>
#include <cstdlib>

#include "txn/node/apply_fuzz_for_test.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const aerolith::Status outcome =
        aerolith::testing::ApplyFuzz({reinterpret_cast<const char*>(data), size}).run();
    if (outcome.ok()) return 0;
    fmt::print(stderr, "{}\n", outcome.error().message());
    std::abort();
}
