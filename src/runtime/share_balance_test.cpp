#include "runtime/share_balance.h"

#include <doctest/doctest.h>

#include <array>

#include "runtime/node_load.h"

namespace aerolith {
namespace {

/// Two shares on two cores.
struct BalancedPair {
    static constexpr double kInterval = 20e6;

    /// Returns the sample of a share that uses `cores` in turns of `turn_micros`.
    static ShareBalance::Sample short_work(double cores, double turn_micros, bool is_several) {
        const double nanos = cores * kInterval;
        return {100, nanos, nanos, nanos / (1000 * turn_micros), is_several, false, nanos};
    }
    void tick(const ShareBalance::Sample& of_first, const ShareBalance::Sample& of_second,
              int times = 1) {
        first.sample = of_first;
        second.sample = of_second;
        for (int i = 0; i < times; ++i) balance_shares(std::array{&first, &second}, kInterval, 2);
    }

    ShareBalance first, second;
};

}  // namespace

TEST_CASE_FIXTURE(BalancedPair, "many sessions leave the I/O threads to a steady neighbor") {
    const auto greedy = short_work(1.5, 15, true);
    tick(greedy, {}, 50);
    CHECK_FALSE(first.is_displaced);
    tick(greedy, short_work(0.05, 15, false), 16);
    CHECK(first.is_displaced);
    CHECK_FALSE(second.is_displaced);
    tick(greedy, {}, 16);
    CHECK_FALSE(first.is_displaced);
}

TEST_CASE_FIXTURE(BalancedPair, "an occasional query displaces long turns, but not brief ones") {
    for (const double micros : {15, 900}) {
        for (int i = 0; i < 10; ++i) {
            tick(short_work(1.5, micros, true), {}, 3);
            tick(short_work(1.5, micros, true), short_work(0.001, 20, false));
        }
        CHECK(first.is_displaced == (micros == 900));
    }
}

TEST_CASE_FIXTURE(BalancedPair, "a share that delays no other share is not displaced") {
    const auto light = short_work(0.01, 15, false);
    tick(short_work(0.6, 15, false), light, 50);  // one client
    CHECK_FALSE(first.is_displaced);
    auto analytic = short_work(0.05, 15, true);
    analytic.cpu_nanos = 2 * kInterval;
    tick(analytic, light, 50);
    CHECK_FALSE(first.is_displaced);
}

TEST_CASE_FIXTURE(BalancedPair, "displacement divides the I/O threads by weight") {
    double of_first = 0, of_second = 0;
    for (int i = 0; i < 2000; ++i) {
        const double part = first.is_displaced ? 0.1 : second.is_displaced ? 0.9 : 0.5;
        auto heavy = short_work(2 * part, 15, true);
        heavy.weight = 300;
        tick(heavy, short_work(2 * (1 - part), 15, true));
        of_first += part, of_second += 1 - part;
    }
    CHECK(of_first / of_second == doctest::Approx(3).epsilon(0.03));
}

TEST_CASE_FIXTURE(BalancedPair, "many sessions also give way to one session on another node") {
    for (const bool is_several : {false, true}) {
        auto work = short_work(0.4, 15, is_several);
        work.has_remote_neighbor = true;
        tick(work, {}, 16);
        CHECK(first.is_displaced == is_several);
        CHECK(first.is_sparse() == !is_several);
    }
}

TEST_CASE("the loads of nodes add up to several shares only if the shares differ") {
    NodeLoad load;
    for (const NodeLoad& other : {NodeLoad{7, 10}, NodeLoad{}, NodeLoad{7, 5}}) load.add(other);
    CHECK(load == NodeLoad{7, 10});
    load.add({8, 30});
    CHECK(load == NodeLoad{NodeLoad::kSeveralShares, 30});
}

}  // namespace aerolith
