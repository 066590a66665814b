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
    Fiber::start(loop, [&] {
        loop.post([&] { served = true; });
        Fiber::current()->leave_loop(pool);
        CHECK(testing::eventually([&] { return served.load(); }));  // blocks the thread
        done.set();
    });
    wait_uninterrupted(done);
    loop.stop();
}

}  // namespace aerolith
