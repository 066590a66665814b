#include "sim/transactions/operator_story.h"

#include <fmt/ranges.h>

#include "cluster/health/cluster_health.h"
#include "cluster/shards/group_directory.h"

namespace aerolith::sim {

namespace {
constexpr RaftNode kNodeNumbers = 12, kMaxMembers = 9;
constexpr int kActions = 10;
}  // namespace

OperatorStory::OperatorStory(std::uint64_t seed, Fault fault)
    : CommitGroupsStory(seed, GroupGuard::kNone, Focus::kNone, kNodeNumbers),
      fault_(fault),
      requests_groups_(seed % 4 == 1),
      last_added_(std::array<RaftNode, 5>{6, 3, 6, 9, 5}[seed % 5]) {
    scheduler_.waiting_services.insert("members");
    network_.faults = {};
    network_.faults.delay_millis = 1 + random_.below(5);
    world_.uses_all_requests = false;
    world_.max_pause_millis = 2000;
    for (RaftNode id = 1; id <= last_added_; ++id) members_.insert(id);
}

std::unique_ptr<ReplicaNode> OperatorStory::make_node(RaftNode id) {
    std::unique_ptr<ReplicaNode> made = CommitGroupsStory::make_node(id);
    auto& node = static_cast<TransactionNode&>(*made);
    if (!requests_groups_) node.commit_groups = 1;
    node.loses_group_locks = false;
    node.manages_cluster = true;
    node.first_peers = [this] { return members_; };
    return made;
}

std::vector<RaftNode> OperatorStory::running() {
    std::vector<RaftNode> nodes(members_.begin(), members_.end());
    std::erase_if(nodes, [&](RaftNode id) { return !node(id).up(); });
    return nodes;
}

void OperatorStory::note(const std::string& action) {
    actions_ += fmt::format("\n  {} ms: {}", clock_.monotonic_nanos() / 1'000'000, action);
}

void OperatorStory::work_for(std::uint64_t millis) {
    constexpr std::uint64_t kSlice = 100;
    for (std::uint64_t passed = 0; passed < millis && !has_failed(); passed += kSlice) {
        run_for(kSlice);
        // The removal also completes if its command is interrupted, which `cluster status` shows.
        if (auto* system = static_cast<TransactionNode*>(leader())) {
            const ClusterMembership& membership = system->cluster_manager().membership();
            const bool looks = random_.below(10) == 0;
            for (const RaftNode id : members_)
                if ((looks && membership.was_removed(id).value()) ||
                    (fault_ == Fault::kEarlyRemoval && membership.standing(id).decommissioning))
                    released_.insert(id);
        }
        for (const RaftNode id : std::exchange(released_, {})) {
            if (members_.erase(id) == 0) continue;
            note(fmt::format("destroy {}", id));
            if (node(id).up()) node(id).crash();
        }
        check_no_removed_voter();
        TransactionStory::grow();
        if (world_.quiet) continue;
        continue_archive();
        if (ReplicaNode& some = node(1 + random_.below(count())); some.up()) some.flush();
    }
}

void OperatorStory::check_no_removed_voter() {
    if (members_.size() == last_added_) return;
    for (const RaftNode id : running()) {
        if (!member(id).alive()) continue;
        const Result<ClusterHealth> health = member(id).cluster_manager().membership().health();
        if (!health.ok()) continue;
        for (const GroupHealth& group : health->groups)
            for (const RaftNode voter : group.voters)
                if (group.leader == id && !group.is_vacant && !members_.contains(voter))
                    return fail(
                        fmt::format("the removed node {} votes in group {}", voter, group.id));
    }
}

void OperatorStory::await(std::string_view what, const std::function<bool()>& condition) {
    const std::int64_t end = clock_.monotonic_nanos() + 60'000'000'000;
    for (; !has_failed() && !condition(); work_for(100))
        if (clock_.monotonic_nanos() > end)
            return fail(fmt::format("timed out waiting for {}:{}", what, where()));
}

std::shared_ptr<bool> OperatorStory::send(Command command) {
    TransactionNode& gateway = member(any_of(running()));
    const auto has_ended = std::make_shared<bool>(false);
    gateway.run([&gateway, has_ended, command = std::move(command)] {
        auto slot = gateway.open_session();
        if (gateway.alive()) command(gateway.cluster_manager(), slot->cancel());
        gateway.close_session(std::move(slot));
        *has_ended = true;
    });
    return has_ended;
}

void OperatorStory::add_node() {
    if (members_.size() >= kMaxMembers || last_added_ == kNodeNumbers) return;
    members_.insert(++last_added_);
    note(fmt::format("add {}", last_added_));
    start(node(last_added_));
    await("the new node to be known", [&] {
        return std::ranges::all_of(running(), [&](RaftNode id) {
            return member(id).cluster_manager().membership().check_known(last_added_).ok();
        });
    });
}

// The next actions run while the command waits.
void OperatorStory::decommission(RaftNode id) {
    note(fmt::format("decommission {}", id));
    send([this, id](ClusterManager& cluster, CancelToken& cancel) {
        const Status removed =
            cluster.administration().remove_node(id, &cancel, [](const auto&) {});
        note(fmt::format("decommission {}: {}", id,
                         removed.ok() ? "done" : removed.error().message()));
        if (removed.ok()) released_.insert(id);
    });
}

void OperatorStory::stop_if_allowed() {
    const RaftNode id = any_of(running());
    const auto is_allowed = std::make_shared<bool>(false);
    const auto has_ended = send([id, is_allowed](ClusterManager& cluster, CancelToken& cancel) {
        *is_allowed = cluster.administration().check_stop(id, &cancel).ok();
    });
    await("check-stop", [&] { return *has_ended; });
    if (!*is_allowed || !members_.contains(id)) return;
    note(fmt::format("stop {}", id));
    node(id).crash();
    check_available();
}

void OperatorStory::crash_within_tolerance() {
    const RaftNode asked = any_of(running());
    const Result<ClusterHealth> health = member(asked).cluster_manager().membership().health();
    if (!health.ok() || !health->nodes.contains(asked)) return;
    int tolerance = fault_ == Fault::kSystemTolerance ? health->groups.front().fault_tolerance()
                                                      : health->fault_tolerance();
    for (; tolerance > 0; --tolerance) {
        const RaftNode id = any_of(running());
        note(fmt::format("crash {}, as {} tolerates", id, asked));
        node(id).crash();
    }
    check_available();
}

void OperatorStory::start_stopped_nodes() {
    for (const RaftNode id : members_) {
        if (node(id).up()) continue;
        note(fmt::format("start {}", id));
        start(node(id));
    }
}

void OperatorStory::check_available() {
    work_for(1000);
    const std::size_t before = acknowledged();
    await("a commit", [&] { return acknowledged() > before; });
    await("a read of all rows", [&] {
        const RaftNode id = any_of(running());
        return member(id).alive() && read_lists(id).ok();
    });
}

void OperatorStory::act() {
    const RaftNode id = any_member();
    switch (random_.below(14)) {
        case 0:
            return add_node();
        case 1:
            add_node();
            // The groups are still promoting the node.
            if (random_.below(2) == 0) return;
            work_for(100 * random_.below(8));
            return decommission(members_.contains(last_added_) ? last_added_ : id);
        case 2:
        case 3:
        case 4:
            return decommission(id);
        case 5:
            return stop_if_allowed();
        case 6:
        case 7:
            return crash_within_tolerance();
        case 8:
        case 9:
            return start_stopped_nodes();
        case 10:
            note(fmt::format("drain {}", id));
            send([id](ClusterManager& cluster, CancelToken& cancel) {
                (void)cluster.administration().drain_node(id, &cancel);
            });
            return;
        case 11:
            note(fmt::format("resume {}", id));
            send([id](ClusterManager& cluster, CancelToken& cancel) {
                (void)cluster.administration().resume_node(id, &cancel);
            });
            return;
        case 12:
            note("move shards");
            return change_shards(any_of(running()));
        default:
            note("change replicas");
            return change_replicas(any_of(running()));
    }
}

bool OperatorStory::is_settled() {
    auto* system = static_cast<TransactionNode*>(leader());
    if (!system) return false;
    const ClusterHealth health = system->cluster_manager().membership().health().value();
    for (const RaftNode id : members_) {
        const auto found = health.nodes.find(id);
        if (found == health.nodes.end() || !found->second.has_joined || found->second.is_leaving)
            return false;
    }
    return std::ranges::all_of(health.groups, [](const GroupHealth& group) {
        return group.leader != 0 && (group.is_vacant || group.state() == "healthy");
    });
}

// A removal can wait for good for a node that is draining.
void OperatorStory::finish() {
    start_stopped_nodes();
    work_for(1000);
    for (const RaftNode id : members_) {
        send([id](ClusterManager& cluster, CancelToken& cancel) {
            if (!cluster.membership().standing(id).decommissioning)
                (void)cluster.administration().resume_node(id, &cancel);
        });
    }
    await("a healthy cluster", [&] { return is_settled(); });
    // The groups that the cluster no longer needs have then been idle for long enough.
    await("the deletion of idle groups", [&] {
        ReplicaNode* system = leader();
        if (!system) return false;
        const GroupDirectory directory = GroupDirectory::read(system->store()).value();
        if (std::ranges::count(directory.groups, GroupSpec::State::kIdle, &GroupSpec::state) == 0)
            return is_settled();
        if (random_.below(30) == 0) clock_.set_wall_off(wall_offset_ += 80'000'000);
        return false;
    });
    check_available();
    quieten();
    work_for(500);
    if (!has_failed()) TransactionStory::check_content();
    if (!has_failed()) check_restore();
}

std::string OperatorStory::run() {
    create_nodes();
    for (const RaftNode id : members_) start(node(id));
    await("the first members", [&] { return is_settled(); });
    change_shards(1);
    for (int action = 0; action < kActions && !has_failed(); ++action) {
        // The nodes notice a change within a second. An operator is not faster.
        work_for(1000 + random_.below(2000));
        if (!has_failed()) act();
    }
    if (!has_failed()) finish();
    return has_failed() ? failure() + actions_ : std::string();
}

bool are_operator_faults_detected(std::uint64_t count) {
    using Fault = OperatorStory::Fault;
    return std::ranges::all_of(std::array{Fault::kEarlyRemoval, Fault::kSystemTolerance},
                               [&](Fault fault) {
                                   for (std::uint64_t seed = 1; seed <= count; ++seed) {
                                       const std::string wrong = OperatorStory(seed, fault).run();
                                       if (wrong.empty()) continue;
                                       fmt::print("fault {}: seed {} fails: {:.80}\n",
                                                  static_cast<int>(fault), seed, wrong);
                                       return OperatorStory(seed).run().empty();
                                   }
                                   fmt::print("fault {}: NO SEED FAILS\n", static_cast<int>(fault));
                                   return false;
                               });
}

}  // namespace aerolith::sim
