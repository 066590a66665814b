#include "common/assert.h"

#include <doctest/doctest.h>

#include <thread>

#include "common/mutex_held.h"

namespace aerolith {

TEST_CASE("DEBUG_ASSERT evaluates its condition only when debug assertions are enabled") {
    int evaluations = 0;
    DEBUG_ASSERT(++evaluations > 0);
    CHECK(evaluations == (debug_asserts_enabled() ? 1 : 0));
}

TEST_CASE("is_held is true only on the thread that locked the mutex") {
    std::mutex mutex;
    CHECK_FALSE(is_held(mutex));
    {
        const std::lock_guard lock(mutex);
        CHECK(is_held(mutex));
        std::thread([&] { CHECK_FALSE(is_held(mutex)); }).join();
    }
    CHECK_FALSE(is_held(mutex));
}

}  // namespace aerolith
