#include "sim/transactions/commit_groups_story.h"

#include "txn/groups/commit_groups.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith::sim {

// With six nodes, each group has only three members.
CommitGroupsStory::CommitGroupsStory(std::uint64_t seed, GroupGuard disabled)
    : TransactionStory(seed, seed % 5 == 0 ? 6 : 3),
      disabled_(disabled),
      groups_(2 + static_cast<std::uint32_t>(random_.below(2))),
      calmness_(1 + random_.below(6)),
      moves_(seed % 4 != 2),
      forces_snapshots_(seed % 8 < 5) {
    scheduler_.waiting_services.insert("groups");
    network_.faults.delay_millis = 1 + random_.below(15);  // a commit has more steps
    network_.faults.spike_millis = std::array{0u, 150u, 3000u}[seed % 3];
    world_.is_serializable = seed % 7 >= 5;
    world_.splits = world_.places = false;
    world_.has_commit_groups = true;
}

std::unique_ptr<ReplicaNode> CommitGroupsStory::make_node(RaftNode id) {
    std::unique_ptr<ReplicaNode> node = TransactionStory::make_node(id);
    node->commit_groups = groups_;
    if (forces_snapshots_) node->kept_bytes = 256;
    static_cast<TransactionNode&>(*node).disabled_guard = disabled_;
    return node;
}

bool CommitGroupsStory::skips_fault() {
    return random_.below(calmness_) != 0;
}

void CommitGroupsStory::propose() {
    if (world_.quiet) return;
    grow();
    if (!is_split_ || (moves_ && random_.below(4) == 0)) change_shards();
    // A flush lets the node truncate its logs.
    if (ReplicaNode& some = node(1 + random_.below(count())); forces_snapshots_ && some.up())
        some.flush();
    if (count() > 3 && random_.below(80) == 0) uses_three_nodes_ = !uses_three_nodes_;
    // The leaders then forget the earlier votes.
    if (random_.below(500) == 0) clock_.set_wall_off(80'000'000);
    const GroupId group = kSystemGroup + 1 + random_.below(groups_);
    if (ReplicaNode* from = random_.below(10) == 0 ? leader(group) : nullptr)
        from->groups().find(group)->transfer_leadership(1 + random_.below(count()),
                                                        [](RaftOutcome) {});
}

void CommitGroupsStory::change_shards() {
    auto& gateway = static_cast<TransactionNode&>(node(1 + random_.below(count())));
    if (!gateway.up() || !gateway.alive() || std::exchange(is_changing_shards_, true)) return;
    gateway.run([this, &gateway] {
        using Group = ShardStart::Group;
        std::vector<std::string> keys;
        for (history::Key key = 0; key <= ListWorld::kKeys + 2; ++key)
            keys.push_back(ListWorld::key_of(key));
        const auto any_key = [&] { return std::string_view(keys[random_.below(keys.size())]); };
        constexpr Group kChanges[] = {Group::kOwn, Group::kOwn, Group::kLike, Group::kNone};
        std::vector<ShardStart> starts;
        for (const std::string& key : keys)
            if (!is_split_)
                starts.push_back({Group::kNew, key, {}});
            else if (random_.below(3) == 0)
                starts.push_back({kChanges[random_.below(4)], key, any_key()});
        auto slot = gateway.open_session();
        if (gateway.alive() && gateway.cluster().place_shards(starts, slot->cancel()).ok())
            is_split_ = true;
        gateway.close_session(std::move(slot));
        is_changing_shards_ = false;
    });
}

bool CommitGroupsStory::have_shards_arrived() {
    for (const GroupId group : GroupLayout{groups_}.groups()) {
        auto* owner = static_cast<TransactionNode*>(leader(group));
        if (!owner) return false;
        SpanSet keys = GroupOwnership::read(owner->store(), group).value().held();
        const auto shards = owner->cluster().groups()->host().map.shards();
        for (const Shard& shard : *shards) {
            if (shard.group != group) continue;
            if (!keys.covers(rows_of(shard))) return false;
            keys.remove(rows_of(shard));
        }
        if (!keys.empty()) return false;
    }
    return true;
}

void CommitGroupsStory::check_content() {
    TransactionStory::check_content();
    check_copies();
    // A prepared transaction keeps its keys from moving.
    if (has_failed() || !read_prepared_transactions(node(1).store()).value().empty()) return;
    for (int waits = 0; !have_shards_arrived(); run_for(100))
        if (++waits > 200) return fail("shards do not reach their groups");
}

bool are_group_guards_needed(std::uint64_t count) {
    struct Needed {
        GroupGuard guard;
        std::string_view name;
        std::uint64_t first;  // where to look first
    };
    // No failing seeds are known yet for the other guards.
    constexpr Needed kGuards[] = {
        {GroupGuard::kReadWait, "read wait", 1},
        {GroupGuard::kReadValidation, "read validation", 3},
        {GroupGuard::kRestorePrepared, "restore prepared", 2},
        {GroupGuard::kRecovery, "recovery", 3},
        {GroupGuard::kLockCheck, "lock check", 39},
        {GroupGuard::kRelockCheck, "relock check", 21},
        {GroupGuard::kKeptVote, "kept vote", 2},
        {GroupGuard::kHeldReads, "held reads", 26},
        {GroupGuard::kOwnerCheck, "owner check", 1},
        {GroupGuard::kDrain, "drain", 1},
    };
    const auto is_needed = [&](const Needed& needed) {
        std::fflush(stdout);
        for (std::uint64_t seed = needed.first; seed < needed.first + count; ++seed) {
            const std::string wrong = CommitGroupsStory(seed, needed.guard).run();
            if (wrong.empty()) continue;
            const bool passes = CommitGroupsStory(seed).run().empty();
            fmt::print("without {}: seed {} fails ({:.80}), and {} with the guard\n", needed.name,
                       seed, wrong, passes ? "passes" : "FAILS");
            return passes;
        }
        fmt::print("without {}: NO SEED FAILS\n", needed.name);
        return false;
    };
    return std::ranges::count_if(kGuards, is_needed) == std::ssize(kGuards);
}

}  // namespace aerolith::sim
