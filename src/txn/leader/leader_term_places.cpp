// The leader's management of row placement: which nodes store which rows.
#include "cluster/commands/list.h"
#include "runtime/statement_cancel.h"
#include "runtime/timeout_scale.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/leader/leader_term.h"
#include "txn/leader/leader_term_reply.h"

namespace aerolith {

namespace {

constexpr std::int64_t kWeighPlaces = 60'000'000'000;

Status carry_out(const PlacementChange& order, PlacementPlan& plan) {
    using Kind = PlacementChange::Kind;
    const NodeLabels labels = TRY(parse_labels(order.labels));
    if (order.kind == Kind::kWriteOff && !plan.write_off(order.node))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "node {} stores the only copy of some rows", order.node);
    for (const auto& [start, end] : order.spans) {
        const KeySpan span{std::string(start), std::string(end)};
        if (order.kind == Kind::kPlace && !plan.place(span, order.replicas, labels))
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot place rows: no node with the labels \"{}\" is accepting rows",
                         order.labels)
                .hint("Check the labels and states of the nodes in aerolith.nodes.");
        if (order.kind == Kind::kMove && plan.move(span, order.node, order.to) == 0)
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot move these rows to node {}", order.to)
                .detail(
                    "The node is not accepting rows, or lacks the labels that their placement "
                    "requires.")
                .hint("Check aerolith.nodes and aerolith.row_places.");
        if (order.kind == Kind::kFilled) plan.filled(order.node, span, order.index);
        if (order.kind == Kind::kRefill) plan.refill(order.node, span, order.index);
        if (order.kind == Kind::kLost) plan.lost(order.node, span, order.index);
    }
    return {};
}

/// Polls `current` for up to a second, until each lagging node has caught up once. Busy nodes often lag for a moment,
/// and a new table that avoided them would start with too few replicas, or on the wrong nodes.
void await_lagging_nodes(PlacementMembers& members,
                         const std::function<PlacementMembers()>& current) {
    constexpr std::chrono::milliseconds kPollInterval{20}, kTimeout{1000};
    const Deadline deadline = Deadline::after(kTimeout * failure_timeout_scale);
    while (!members.catching_up.empty() && !deadline.passed()) {
        Event never;
        (void)wait(never, Deadline::after(kPollInterval));
        const PlacementMembers earlier = std::exchange(members, current());
        const auto has_caught_up = [&](RaftNode node) {
            return earlier.all.contains(node) && !earlier.behind.contains(node);
        };
        std::erase_if(members.behind, has_caught_up);
        std::erase_if(members.catching_up, has_caught_up);
    }
}

}  // namespace

Status LeaderTerm::change_places(const std::function<Status(PlacementPlan&)>& change,
                                 bool awaits_nodes) {
    TRY(changing_map_.lock(statement_cancel_token()));
    std::lock_guard one_at_a_time(changing_map_, std::adopt_lock);
    TRY(check_last_change());
    PlacementMembers members = parts_.placement_members();
    if (awaits_nodes) await_lagging_nodes(members, parts_.placement_members);
    members.bytes = placed_bytes_;
    PlacementPlan plan(*parts_.placement->ranges(), std::move(members), *parts_.map.shards());
    TRY(change(plan));
    std::vector<PlacedRange> changes = plan.changes();
    if (changes.empty()) return {};
    return propose_change(encode_entry(PlaceRows{std::move(changes)}));
}

Status LeaderTerm::check_order(const PlacementChange& order) const {
    if (!parts_.placement)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot change row placement in single-node mode");
    std::string first_user_key;
    append_big(first_user_key, kFirstUserIndexId);
    for (const PlacementChange::Span& span : order.spans) {
        const bool is_user_data =
            order.kind != PlacementChange::Kind::kPlace || span.start >= first_user_key ||
            (is_ledger_block_key(span.start) &&
             span.end.starts_with(span.start.substr(0, kLedgerKeyPrefixBytes)));
        if (span.start >= span.end || !is_user_data) return FieldReader::corrupt();
    }
    return {};
}

std::string LeaderTerm::take(RaftNode, const PlaceRowsRequest& request, CancelToken& cancel) {
    const PlacementChange& order = request.order;
    Status sound = check_order(order);
    if (!sound.ok()) return failure(sound.error());
    const Status changed =
        order.kind == PlacementChange::Kind::kAssign ? assign_indexes(order, cancel)
        : order.kind == PlacementChange::Kind::kMove && parts_.commit_groups > 0
            ? move_group_replica(order)
            : change_places([&order](PlacementPlan& plan) { return carry_out(order, plan); },
                            order.kind == PlacementChange::Kind::kPlace);
    if (ended_.load()) return stale();
    return changed.ok() ? done() : failure(changed.error());
}

bool LeaderTerm::lists_key_ranges() const {
    return parts_.placement && !parts_.placement->is_everywhere();
}

void LeaderTerm::refresh_placement_sizes() {
    const std::int64_t now = parts_.clock.monotonic_nanos();
    if (now < weigh_places_at_) return;
    weigh_places_at_ = now + kWeighPlaces;
    CommittedRows rows(parts_.store, parts_.rows);
    std::map<std::string, std::uint64_t> bytes;
    const auto ranges = parts_.placement->ranges();
    for (const PlacedRange& range : *ranges)
        bytes[range.span.start] = rows.approximate_bytes(range.span);
    std::lock_guard lock(changing_map_);
    placed_bytes_ = std::move(bytes);
}

/// Cuts the placed ranges at shard boundaries, so that shards can be stored on different nodes, and rebalances them.
void LeaderTerm::rebalance_placement() {
    if (!parts_.placement || parts_.placement->is_everywhere()) return;
    refresh_placement_sizes();
    (void)change_places([this](PlacementPlan& plan) -> Status {
        const auto shards = parts_.map.shards();
        for (const Shard& shard : *shards) plan.cut(shard.start);
        plan.settle();
        return {};
    });
}

}  // namespace aerolith
