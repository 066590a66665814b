#include <cstdlib>

namespace {

/// Enables DEBUG_ASSERT (common/assert.h) in this test program and in the servers that it starts, unless the variable
/// is already set. Its priority makes it run before the static initializer that reads the variable.
[[gnu::constructor(101)]] void enable_debug_asserts() {
    setenv("AEROLITH_DEBUG_ASSERTS", "1", /*overwrite=*/0);
}

}  // namespace
