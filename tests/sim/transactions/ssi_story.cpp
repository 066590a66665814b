#include "sim/transactions/ssi_story.h"

namespace aerolith::sim {

SsiStory::SsiStory(std::uint64_t seed, SsiGuard disabled)
    : TransactionStory(seed), disabled_(disabled), calmness_(1 + random_.below(6)) {
    set_replication({seed % 4 == 0 ? ReplicationMode::kCrash : ReplicationMode::kUnsigned});
    network_.faults.delay_millis = 1 + random_.below(10);
    network_.faults.spike_millis = std::array{0u, 150u, 3000u}[seed % 3];
    world_.is_serializable = world_.stresses_ssi = true;
    world_.splits = false;
}

std::unique_ptr<ReplicaNode> SsiStory::make_node(RaftNode id) {
    std::unique_ptr<ReplicaNode> node = TransactionStory::make_node(id);
    static_cast<TransactionNode&>(*node).disabled_ssi_guard = disabled_;
    return node;
}

bool SsiStory::skips_fault() {
    return random_.below(calmness_) != 0;
}

void SsiStory::propose() {
    if (world_.quiet) return;
    grow();
    if (ReplicaNode* from = random_.below(20) == 0 ? leader(kSystemGroup) : nullptr)
        from->replica().transfer_leadership(1 + random_.below(count()), [](RaftOutcome) {});
}

GroupSsiStory::GroupSsiStory(std::uint64_t seed) : CommitGroupsStory(seed) {
    network_.faults.delay_millis = 1 + random_.below(5);
    world_.is_serializable = world_.stresses_ssi = true;
}

void GroupSsiStory::propose() {
    CommitGroupsStory::propose();
    if (ReplicaNode* from =
            !world_.quiet && random_.below(40) == 0 ? leader(kSystemGroup) : nullptr)
        from->replica().transfer_leadership(1 + random_.below(count()), [](RaftOutcome) {});
}

static bool is_ssi_guard_needed(SsiGuard guard, std::string_view name, std::uint64_t first,
                                std::uint64_t count) {
    for (std::uint64_t seed = first; seed < first + count; ++seed) {
        const std::string wrong = SsiStory(seed, guard).run();
        if (wrong.empty()) continue;
        const bool passes = SsiStory(seed).run().empty();
        fmt::print("without {}: seed {} fails ({:.80}), and {} with the guard\n", name, seed, wrong,
                   passes ? "passes" : "FAILS");
        return passes;
    }
    fmt::print("without {}: NO SEED FAILS\n", name);
    return false;
}

bool are_ssi_guards_needed(std::uint64_t count) {
    return is_ssi_guard_needed(SsiGuard::kReportedReads, "reported reads", 4, count) &&
           is_ssi_guard_needed(SsiGuard::kLostTracking, "lost tracking", 1, count);
}

}  // namespace aerolith::sim
