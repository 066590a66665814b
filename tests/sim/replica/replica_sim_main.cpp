// replica_sim <first seed> <count>: runs the seeds of the replicas' simulation.
// replica_sim --reads <count>: that among so many seeds a read is stale when it does not wait until
// its leader is confirmed, and that reads come through without a lease.
#include <cstring>

#include "sim/replica/replica_story.h"
#include "sim/seeds_main.h"

using aerolith::sim::ReplicaStory;

namespace {

int run_reads(std::uint64_t count) {
    std::size_t without_lease = 0;
    // Shortly before a seed that is known to fail. A change to the simulation prolongs the search.
    constexpr std::uint64_t kFirstSeed = 400;
    for (std::uint64_t seed = kFirstSeed; seed < kFirstSeed + count; ++seed) {
        ReplicaStory waiting(seed), hasty(seed);
        if (!waiting.run().empty()) return 1;
        without_lease += waiting.reads().without_lease();
        hasty.reads().waits = false;
        const std::string wrong = hasty.run();
        if (wrong.empty()) continue;
        std::printf("%zu reads without a lease; seed %llu fails without waiting: %s\n",
                    without_lease, static_cast<unsigned long long>(seed), wrong.c_str());
        return without_lease > 0 ? 0 : 1;
    }
    std::printf("no read needs to wait\n");
    return 1;
}

}  // namespace

int main(int argc, char** argv) {
    if (argc == 3 && std::strcmp(argv[1], "--reads") == 0)
        return run_reads(std::strtoull(argv[2], nullptr, 10));
    return aerolith::sim::run_seeds<ReplicaStory>(argc, argv);
}
