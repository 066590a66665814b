// A log whose process is killed, and whose machine then loses power: what a replay has once shown stays.
#include "sim/sim_disk.h"
#include "storage/log/log_store.h"

namespace aerolith::sim {
namespace {

/// Gives how many entries it has found; it ends without a sync of those that it adds.
std::uint64_t run_process(Disk& disk, Random& random, std::uint64_t added) {
    Runtime runtime{system_clock(), random, disk, thread_scheduler()};
    const auto log = open_segment_log("log", {.segment_bytes = 32 << 10}, runtime).value();
    std::uint64_t found = 0;
    const auto count = [&](const LogRecord& record) {
        found = record.index;
        return Status();
    };
    log->replay(count).value();
    for (std::uint64_t index = found + 1; index <= found + added; ++index) {
        const std::string data(random.below(5000), 'x');
        const LogRecord record{LogRecordKind::kEntry, 1, index, 1, data};
        log->append({&record, 1}, false).value();
    }
    return found;
}

bool keeps_what_it_has_shown(std::uint64_t seed) {
    SeededRandom random(seed);
    SimDisk disk(random);
    const std::uint64_t written = 1 + random.below(30);
    run_process(disk, random, written);
    return run_process(disk, random, random.below(3)) == written &&
           run_process(*disk.crashed_copy(), random, 0) >= written;
}

}  // namespace
}  // namespace aerolith::sim

int main() {
    constexpr std::uint64_t kSeeds = 200;
    std::uint64_t failed = 0;
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
        if (aerolith::sim::keeps_what_it_has_shown(seed)) continue;
        fmt::print("seed {}: entries are lost\n", seed);
        ++failed;
    }
    fmt::print("{} passed, {} failed\n", kSeeds - failed, failed);
    return failed > 0;
}
