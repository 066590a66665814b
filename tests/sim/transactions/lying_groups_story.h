#pragma once

#include "sim/transactions/commit_groups_story.h"
#include "sim/transactions/lying_leader.h"
#include "sim/transactions/lying_member.h"
#include "sim/transactions/message_fuzzer.h"

namespace aerolith::sim {

/// One way of lying, and the guard against it.
struct GroupFault {
    std::string_view name;
    GroupLie in_groups = GroupLie::kNone;
    LeaderLie in_system_group = LeaderLie::kNone;
    std::optional<SigningGuards::Guard> signing_guard{};
    GroupGuard group_guard = GroupGuard::kNone;
    std::uint64_t first_seed = 1;  ///< where the search for a failure without the guard begins
};

/// A CommitGroupsStory in byzantine mode, on four or six nodes. One node lies, and leads as often as it can. Without a
/// lie, the cluster instead changes its mode under load. No honest leader of a commit group may be deposed
/// for a lie. Each honest node must commit while the liar censors.
class LyingGroupsStory final : public CommitGroupsStory {
  public:
    enum class Run : std::uint8_t { kWithAllFaults, kOnlyLies, kOnlyLiesUnguarded };

    /// The seed selects the fault.
    explicit LyingGroupsStory(std::uint64_t seed);
    LyingGroupsStory(std::uint64_t seed, const GroupFault& fault, Run run);
    ~LyingGroupsStory() override { crash_all(); }

    /// Like run(), with only a few seconds of lies and no other faults.
    std::string run_briefly();

  private:
    std::unique_ptr<ReplicaNode> make_node(RaftNode id) override;
    void propose() override;
    void judge() override;
    bool skips_fault() override {
        return run_ != Run::kWithAllFaults || !is_whole_ || random_.below(6) != 0;
    }
    bool is_believed(RaftNode id) const override { return id != liar_node_; }
    Result<std::string> serve_state(ReplicaNode& asked, RaftNode from,
                                    std::string_view request) override;
    bool do_groups_tolerate_liar();
    /// Fails if an honest node has accepted that a group no longer tolerates the liar.
    void check_group_sizes();
    void repair();
    void give_liar_the_lead();
    void check_accused();
    void order_other_mode();
    /// Restarts all nodes if the leader has applied a new change of mode.
    void restart_in_ordered_mode();

    const GroupFault fault_;
    const Run run_;
    const RaftNode liar_node_;  // 0: all are honest
    LyingLeader liar_;
    MessageFuzzer fuzzer_{random_};
    Replication mode_{ReplicationMode::kByzantine, 0, ReplicationMode::kByzantine};
    std::int64_t liar_banned_until_ = 0, wall_offset_ = 0;
    std::map<GroupId, RaftIndex> whole_since_;  // the index of a configuration with four voters
    bool is_whole_ = false, is_over_ = false, is_convicted_ = false;
};

/// Returns whether each GroupFault has, among `count` seeds, one that fails only without its guard.
bool are_byzantine_group_guards_needed(std::uint64_t count);

}  // namespace aerolith::sim
