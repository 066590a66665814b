#include "sim/transactions/commit_groups_story.h"

#include "cluster/shards/group_directory.h"
#include "txn/gateway/commit_groups.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith::sim {

// With six nodes, each group has only three members. Half of these clusters start with one group, and add another.
CommitGroupsStory::CommitGroupsStory(std::uint64_t seed, GroupGuard disabled, Focus focus,
                                     RaftNode nodes)
    : TransactionStory(seed, nodes != 0                               ? nodes
                             : seed % 5 == 0 && focus == Focus::kNone ? 6
                                                                      : 3),
      disabled_(disabled),
      focus_(focus),
      groups_(2 + static_cast<std::uint32_t>(random_.below(2))),
      calmness_(1 + random_.below(6)),
      moves_(focus == Focus::kNone ? seed % 4 != 2 : focus == Focus::kMoves),
      forces_snapshots_(seed % 8 < 5) {
    set_replication({seed % 11 < 4 ? ReplicationMode::kCrash : ReplicationMode::kUnsigned});
    scheduler_.waiting_services.insert("groups");
    network_.faults.delay_millis = 1 + random_.below(15);  // a commit has more steps
    network_.faults.spike_millis = std::array{0u, 150u, 3000u}[seed % 3];
    world_.is_serializable = seed % 7 >= 5;
    world_.splits = false;
    world_.has_commit_groups = true;
    // Otherwise a part has a few dozen bytes, and most transactions stage their writes.
    if (focus != Focus::kNone || seed % 2 == 0) part_bytes_ = 4096;
    world_.uses_point_statements = focus == Focus::kNone;
    world_.collects_garbage = focus != Focus::kNone || seed % 13 >= 4;
    changes_replicas_ = focus == Focus::kNone && seed % 17 % 4 == 1;
    if (focus == Focus::kNone) return;
    network_.faults = {};
    network_.faults.delay_millis = 8;
    world_.uses_all_requests = false;
    world_.is_serializable = focus == Focus::kWriteSkew;
    world_.holds_locks = focus == Focus::kLostLocks;
}

std::unique_ptr<ReplicaNode> CommitGroupsStory::make_node(RaftNode id) {
    std::unique_ptr<ReplicaNode> node = TransactionStory::make_node(id);
    node->replication = replication();
    node->commit_groups = adds_group_later_ && count() == 6 && groups_ == 2 ? 1 : groups_;
    if (forces_snapshots_) node->kept_bytes = 256;
    static_cast<TransactionNode&>(*node).disabled_guard = disabled_;
    static_cast<TransactionNode&>(*node).loses_group_locks = focus_ != Focus::kNone || id == 3;
    return node;
}

bool CommitGroupsStory::skips_fault() {
    return focus_ != Focus::kNone || random_.below(calmness_) != 0;
}

void CommitGroupsStory::propose() {
    if (world_.quiet) return;
    grow();
    if (focus_ == Focus::kNone) continue_archive();
    if (shrinks_groups_ && changes_replicas_ && random_.below(60) == 0)
        change_replicas(1 + random_.below(count()));
    // With a focus, the other nodes may not have joined yet.
    if (!is_split_ || (moves_ && random_.below(4) == 0))
        change_shards(focus_ != Focus::kNone ? 1 : 1 + random_.below(count()));
    // A flush lets the node truncate its logs.
    if (ReplicaNode& some = node(1 + random_.below(count())); forces_snapshots_ && some.up())
        some.flush();
    if (shrinks_groups_ && count() > 3 && !changes_replicas_ && random_.below(80) == 0)
        uses_three_nodes_ = !uses_three_nodes_;
    // The leaders then forget the earlier votes.
    if (random_.below(500) == 0) clock_.set_wall_off(80'000'000);
    const GroupId group =
        kSystemGroup + 1 + random_.below(changes_replicas_ ? 3 * groups_ : groups_);
    const bool fails_over = focus_ == Focus::kLostLocks || focus_ == Focus::kFailovers;
    if (ReplicaNode* from = random_.below(fails_over ? 3 : 10) == 0 ? leader(group) : nullptr)
        from->groups().find(group)->transfer_leadership(1 + random_.below(count()),
                                                        [](RaftOutcome) {});
}

void CommitGroupsStory::change_replicas(RaftNode id) {
    auto& gateway = static_cast<TransactionNode&>(node(id));
    if (!gateway.up() || !gateway.alive() || std::exchange(is_changing_replicas_, true)) return;
    gateway.run([this, &gateway] {
        const KeySpan lists = keys_of_index(ListWorld::kTable);
        PlacementChange order;
        order.spans = {{lists.start, lists.end}};
        order.replicas = std::array{0u, 1u, 2u, 2u}[random_.below(4)];
        order.index = ListWorld::kTable;
        auto slot = gateway.open_session();
        if (gateway.alive()) (void)gateway.place(order, slot->cancel());
        gateway.close_session(std::move(slot));
        is_changing_replicas_ = false;
    });
}

void CommitGroupsStory::continue_archive() {
    auto* archiver = static_cast<TransactionNode*>(leader());
    if (!archiver || !archiver->alive() || std::exchange(is_archiving_, true)) return;
    archiver->run([this, archiver] {
        if (archiver->alive()) (void)ListSession(*archiver, world_, random_).archive();
        is_archiving_ = false;
    });
}

void CommitGroupsStory::check_restore() {
    const history::Instant end = world_.now();
    for (int waits = 0; world_.archive.begun < end; run_for(100)) {
        if (++waits > 200) return fail("the archive does not advance");
        grow();
        continue_archive();
    }
    if (!world_.failure.empty()) fail(world_.failure);
    if (world_.restored_lists() != world_.history.final_lists)
        fail("the restore differs from the final lists");
}

void CommitGroupsStory::change_shards(RaftNode id) {
    auto& gateway = static_cast<TransactionNode&>(node(id));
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
    for (const GroupId group : all_groups()) {
        auto* owner = static_cast<TransactionNode*>(leader(group));
        if (!owner) return false;
        SpanSet keys = GroupOwnership::read(owner->store(), group).value().held();
        const auto shards = owner->cluster().groups().host().map.shards();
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
    if (focus_ == Focus::kNone && !has_failed()) check_restore();
    check_copies();
    // A prepared transaction keeps its keys from moving.
    if (has_failed() || !read_prepared_transactions(node(1).store()).value().empty()) return;
    for (int waits = 0; !have_shards_arrived(); run_for(100)) {
        if (++waits > 200) return fail("shards do not reach their groups");
        grow();
    }
}

bool are_group_guards_needed(std::uint64_t count) {
    using Focus = CommitGroupsStory::Focus;
    struct Needed {
        GroupGuard guard;
        std::string_view name;
        Focus focus;
    };
    // run_guard_scenarios() covers the other guards.
    constexpr Needed kGuards[] = {
        {GroupGuard::kReadWait, "read wait", Focus::kFailovers},
        {GroupGuard::kReportedWrites, "reported writes", Focus::kWriteSkew},
        {GroupGuard::kRestorePrepared, "restore prepared", Focus::kFailovers},
        {GroupGuard::kRecovery, "recovery", Focus::kFailovers},
        {GroupGuard::kLockCheck, "lock check", Focus::kLostLocks},
        {GroupGuard::kRelockCheck, "relock check", Focus::kLostLocks},
        {GroupGuard::kKeptVote, "kept vote", Focus::kFailovers},
        {GroupGuard::kOwnerCheck, "owner check", Focus::kMoves},
        {GroupGuard::kDrain, "drain", Focus::kMoves},
    };
    const auto is_needed = [&](const Needed& needed) {
        std::fflush(stdout);
        for (std::uint64_t seed = 1; seed <= count; ++seed) {
            const std::string wrong = CommitGroupsStory(seed, needed.guard, needed.focus).run();
            if (wrong.empty()) continue;
            const bool passes =
                CommitGroupsStory(seed, GroupGuard::kNone, needed.focus).run().empty();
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
