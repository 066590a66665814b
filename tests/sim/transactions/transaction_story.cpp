#include "sim/transactions/transaction_story.h"

#include "cluster/history/checker.h"
#include "cluster/shards/group_ownership.h"

namespace aerolith::sim {

namespace {

constexpr std::size_t kMuchKept = 64u << 20;
constexpr std::size_t kLittleKept = 1u << 10;
/// Lists soon outgrow a part, and the two parts that one message takes to the leader.
constexpr std::size_t kFewestPartBytes = 24;
constexpr std::int64_t kReadNanos = 20'000'000'000;

}  // namespace

TransactionStory::TransactionStory(std::uint64_t seed, RaftNode nodes)
    : ReplicaStory(seed),
      part_bytes_(kFewestPartBytes + random_.below(2 * kFewestPartBytes)),
      peers_(scheduler_, random_, network_, nodes != 0 ? nodes : count()),
      kept_bytes_(random_.below(2) ? kMuchKept : kLittleKept) {
    if (nodes != 0) set_count(nodes);
    scheduler_.waiting_services = {"gateway", "leader", "rows"};
    world_.splits = random_.below(3) != 0;
    world_.uses_all_requests = seed % 2 == 0;
}

std::unique_ptr<ReplicaNode> TransactionStory::make_node(RaftNode id) {
    auto node = std::make_unique<TransactionNode>(
        id, clock_, scheduler_, random_, network_, peers_, fetch_for(id),
        [this](TransactionNode& started) {
            for (int i = 0; i < kSessions && is_believed(started.id()); ++i)
                started.run([this, &started] { ListSession(started, world_, random_).run(); });
        });
    node->kept_bytes = kept_bytes_;
    node->part_bytes = part_bytes_;
    return node;
}

void TransactionStory::grow() {
    for (RaftNode id = 1; id <= count(); ++id) {
        if (node(id).up()) transaction_node(id).invite_clients();
    }
    ReplicaStory::grow();
}

void TransactionStory::grow(ReplicaNode& node, RaftReplica& replica) {
    static_cast<TransactionNode&>(node).advance_members(replica, count());
}

/// Who has the log of a group has applied it; the first one's have all nodes.
bool TransactionStory::is_together(RaftReplica& leader) {
    const RaftConfiguration members = leader.status().configuration;
    if (leader.group() == kSystemGroup && count_voters(members) != count()) return false;
    for (RaftNode id = 1; id <= count(); ++id) {
        if (!is_believed(id)) continue;
        const auto replica = node(id).groups().find(leader.group());
        if (!replica) return false;
        // A node erases the rows of a commit group that it has left.
        if (replica->is_suspended() && (node(id).commit_groups == 0 || is_voter(members, id)))
            return false;
        if (is_voter(members, id) && replica->applied_index() != leader.applied_index())
            return false;
    }
    return true;
}

void TransactionStory::check_all_nodes_write(const std::function<void()>& meanwhile) {
    const std::int64_t end = clock_.monotonic_nanos() + 3 * kReadNanos;
    world_.writers.clear();
    for (RaftNode id = 1; id <= count() && !has_failed();) {
        if (!is_believed(id) || world_.writers.contains(id)) {
            ++id;
            continue;
        }
        if (clock_.monotonic_nanos() >= end)
            return fail(fmt::format("node {} commits no write:{}", id, where()));
        grow();
        meanwhile();
        run_for(100);
    }
}

bool TransactionStory::await_sessions() {
    const std::int64_t end = clock_.monotonic_nanos() + kReadNanos;
    for (RaftNode id = 1; id <= count();) {
        if (transaction_node(id).running() == 0) {
            ++id;
        } else if (clock_.monotonic_nanos() < end && !has_failed()) {
            run_for(10);
        } else {
            return false;
        }
    }
    return true;
}

/// Rows that move at this moment can be gone from where a snapshot looks for them.
TransactionStory::Lists TransactionStory::read_lists(RaftNode id) {
    TransactionNode& asked = transaction_node(id);
    const std::int64_t end = clock_.monotonic_nanos() + kReadNanos;
    for (;;) {
        // It may come when nobody waits any more.
        auto lists = std::make_shared<std::optional<Lists>>();
        asked.run(
            [this, &asked, lists] { *lists = ListSession(asked, world_, random_).read_all(); });
        while (!*lists && clock_.monotonic_nanos() < end && !has_failed()) run_for(10);
        if (!*lists) return error(SqlState::kCannotConnectNow, "does not answer");
        if ((*lists)->ok() || (*lists)->error().state() != SqlState::kSnapshotTooOld ||
            clock_.monotonic_nanos() >= end)
            return std::move(**lists);
        run_for(10);
    }
}

void TransactionStory::check_inserted(RaftNode id) {
    SpanSet led;
    const std::vector<GroupId> groups = GroupLayout{0, &node(id).store()}.groups();
    for (const GroupId group : groups) {
        if (leader(group) != &node(id)) continue;
        const GroupOwnership ownership = GroupOwnership::read(node(id).store(), group).value();
        for (const KeySpan& span : ownership.owned) led.add(span);
    }
    for (const auto& [key, row] : world_.inserted) {
        if (!groups.empty() && !led.contains(key)) continue;
        RowBuffer stored;
        if (!node(id).store().latest(key, stored).value().found || stored.view() != row)
            return fail(fmt::format("node {} has lost the acknowledged insert of {}", id, row));
    }
}

void TransactionStory::check_content() {
    history::History& seen = world_.history;
    if (!await_sessions()) return fail("sessions do not end:" + where());
    if (!world_.failure.empty()) return fail(world_.failure);
    for (RaftNode id = 1, first = 0; id <= count(); ++id) {
        if (!is_believed(id)) continue;
        const auto lists = read_lists(id);
        if (!lists.ok()) return fail(fmt::format("node {}: {}", id, lists.error().message()));
        if (!world_.failure.empty()) return fail(world_.failure);
        if (first == 0) first = id, seen.final_lists = *lists;
        if (*lists != seen.final_lists)
            return fail(fmt::format("nodes {} and {} show different lists", first, id));
        check_inserted(id);
    }
    seen.complete = true;
    for (const history::Anomaly& anomaly : history::check(seen))
        fail(fmt::format("{}: {}", history::name(anomaly.kind), anomaly.what));
}

}  // namespace aerolith::sim
