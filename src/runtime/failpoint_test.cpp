#include "runtime/failpoint.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "common/timing_for_test.h"
#include "runtime/fiber.h"
#include "runtime/wait.h"
#include "runtime/worker_pool.h"

namespace aerolith {

TEST_CASE("an armed failpoint parks fibers until it is released or they are cancelled") {
    const auto directory = std::filesystem::temp_directory_path();
    const std::string name = "aerolith-failpoint-" + std::to_string(getpid());
    CancelToken kept, cancelled;
    std::ofstream(directory / name).close();
    CHECK(failpoint(name, kept).ok());  // disabled
    set_failpoint_directory(directory);
    CHECK(failpoint(name + "-not-armed", kept).ok());
    CHECK(std::filesystem::file_size(directory / name) == 0);

    std::atomic<int> passed{0}, failed{0};
    WorkerPool one_thread("test", 1);
    for (CancelToken* cancel : {&kept, &cancelled})
        Fiber::start(one_thread,
                     [&, cancel] { ++(failpoint(name, *cancel).ok() ? passed : failed); });
    CHECK(testing::eventually([&] { return std::filesystem::file_size(directory / name) == 2; }));
    cancelled.cancel(CancelReason::kUserRequest);
    CHECK(testing::eventually([&] { return failed == 1; }));
    CHECK(passed == 0);
    std::filesystem::remove(directory / name);
    CHECK(testing::eventually([&] { return passed == 1; }));
    set_failpoint_directory("");
}

}  // namespace aerolith
