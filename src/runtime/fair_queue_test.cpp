#include "runtime/fair_queue.h"

#include <doctest/doctest.h>

#include <array>

#include "runtime/token_bucket.h"

namespace aerolith {
namespace {

/// One core that serves flows whose items queue again after each slice.
struct FairCore {
    static constexpr std::int64_t kMilli = 1'000'000;

    void add(std::size_t flow, int items) {
        for (int i = 0; i < items; ++i) queue.push(flows[flow], flow, now);
    }
    /// Returns the milliseconds that each flow gets in the next `millis`.
    std::array<double, 3> run(std::int64_t millis) {
        std::array<double, 3> served{};
        for (const std::int64_t end = now + millis * kMilli; now < end;) {
            const std::size_t flow = queue.pop(now);
            now += slice[flow];
            flows[flow].cpu_nanos += slice[flow];
            served[flow] += static_cast<double>(slice[flow]) / kMilli;
            queue.push(flows[flow], flow, now);
        }
        return served;
    }

    std::array<FairFlow, 3> flows;
    std::array<std::int64_t, 3> slice{kMilli, kMilli, kMilli};
    FairQueue<std::size_t> queue;
    std::int64_t now = 0;
};

}  // namespace

TEST_CASE("a fair queue divides by weight, whatever the number and the length of the items") {
    FairCore core;
    core.flows[0].weight = 300;
    core.slice[2] = 7 * FairCore::kMilli;
    core.add(0, 1);
    core.add(1, 50);
    core.add(2, 4);
    const auto served = core.run(5000);
    CHECK(served[0] == doctest::Approx(3000).epsilon(0.01));
    CHECK(served[1] == doctest::Approx(1000).epsilon(0.01));
    CHECK(served[2] == doctest::Approx(1000).epsilon(0.01));
}

TEST_CASE("a flow neither saves up while idle nor pays for having been alone") {
    FairCore core;
    core.add(0, 2);
    CHECK(core.run(3000)[0] == 3000);
    core.add(1, 2);
    CHECK(core.run(100)[0] >= 45);
    core.flows[2].cpu_nanos = 60'000 * FairCore::kMilli;  // on the I/O threads
    core.add(2, 1);
    CHECK(core.run(600)[2] >= 150);
}

TEST_CASE("the lowest weight is still served") {
    FairCore core;
    core.flows[0].weight = 10'000;
    core.flows[1].weight = 1;
    core.add(0, 4);
    core.add(1, 4);
    const double served = core.run(2000)[1];
    CHECK(served >= 19);
    CHECK(served <= 25);
}

TEST_CASE("a token bucket allows a burst, and then its rate") {
    constexpr std::int64_t kSecond = 1'000'000'000;
    TokenBucket bucket;
    std::int64_t now = 100 * kSecond;
    CHECK(bucket.delay(bucket.take(100, 1000, now), 1000, now) == 0);
    const double first = bucket.take(500, 1000, now), second = bucket.take(500, 1000, now);
    CHECK(bucket.delay(first, 1000, now) == kSecond / 2);
    CHECK(bucket.delay(second, 1000, now) == kSecond);
    now += kSecond / 2;
    CHECK(bucket.delay(first, 1000, now) == 0);
    CHECK(bucket.delay(second, 2000, now) == kSecond / 4);
    CHECK(bucket.delay(second, 0, now) == 0);
}

}  // namespace aerolith
