#pragma once

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <thread>
#include <vector>

namespace aerolith::sim {

/// Implements main() of a simulator, with the arguments `<first seed> <count> [<replayed>]`, and prints the
/// seeds that fail. A seed determines its run exactly; the first `replayed` seeds run twice to check this.
template <class Story>
int run_seeds(int argc, char** argv) {
    constexpr unsigned kThreads = 2;
    constexpr std::uint64_t kReplayed = 10;
    const std::uint64_t first = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1;
    const std::uint64_t count = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 100;
    const std::uint64_t replayed = argc > 3 ? std::strtoull(argv[3], nullptr, 10) : kReplayed;
    std::atomic<std::uint64_t> next = first, acknowledged = 0, failed = 0;
    auto run = [&] {
        for (std::uint64_t seed; (seed = next.fetch_add(1)) < first + count;) {
            Story story(seed);
            std::string wrong = story.run();
            acknowledged += story.acknowledged();
            if (wrong.empty() && seed < first + replayed) {
                Story again(seed);
                (void)again.run();
                if (again.fingerprint() != story.fingerprint())
                    wrong = "a second run of the seed went otherwise";
            }
            if (wrong.empty()) continue;
            ++failed;
            std::printf("seed %llu: %s\n", static_cast<unsigned long long>(seed), wrong.c_str());
            std::fflush(stdout);
        }
    };
    std::vector<std::thread> threads;
    for (unsigned i = 0; i < kThreads; ++i) threads.emplace_back(run);
    for (std::thread& thread : threads) thread.join();
    std::printf("%llu seeds, %llu acknowledged, %llu seeds failed\n",
                static_cast<unsigned long long>(count),
                static_cast<unsigned long long>(acknowledged.load()),
                static_cast<unsigned long long>(failed.load()));
    return failed == 0 ? 0 : 1;
}

}  // namespace aerolith::sim
