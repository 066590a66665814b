#include "runtime/io_executor.h"

#include <doctest/doctest.h>

#include "common/timing_for_test.h"
#include "runtime/fiber.h"
#include "runtime/wait.h"
#include "runtime/worker_pool.h"

namespace aerolith {

TEST_CASE("another thread takes over an event loop whose fiber never yields") {
    std::atomic<bool> served{false};
    Event done;
    WorkerPool pool("pool", 1);
    IoExecutor loop("loop", std::chrono::microseconds(0));
    loop.start();
    bool waits_first = false;
    SUBCASE("from its start") {}
    SUBCASE("after a wait") {
        waits_first = true;
    }
    Fiber::start(loop, [&] {
        Fiber::current()->leave_loop(pool);
        if (waits_first) CHECK(pause_for(std::chrono::milliseconds(1), nullptr).ok());
        loop.post([&] { served = true; });
        CHECK(testing::eventually([&] { return served.load(); }));  // blocks the thread
        done.set();
    });
    wait_uninterrupted(done);
    loop.stop();
}

}  // namespace aerolith
