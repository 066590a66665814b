#include "txn/rows/row_replicator.h"

#include "cluster/rpc/peer_network.h"
#include "storage/mvcc/mvcc_format.h"

namespace aerolith {

namespace {
/// A span that covers all rows, including system rows.
constexpr PlacementChange::Span kAllRows{std::string_view("\0", 1), "\xff\xff\xff\xff"};
}  // namespace

bool RowReplicator::step() {
    if (stopping_.is_cancelled()) return false;
    tell();
    if (host_.sources.placement.is_everywhere()) {
        fill_.reset();
        return false;
    }
    write_down();
    order_write_offs();
    return !recover_lost() && (fill_ ? go_on() : begin_fill());
}

void RowReplicator::tell() {
    const std::int64_t now = host_.clock.monotonic_nanos();
    if (now < reported_at_ + kReportInterval) return;
    reported_at_ = now;
    NodeRowStatus news{{{kAppliedOfFirst, host_.applied()}}, host_.oldest_snapshot()};
    if (!host_.sources.placement.is_everywhere() && !add_written(news).ok()) return;
    const RaftNode self = host_.sources.placement.self();
    host_.board.put(self, news);
    for (const RaftNode node : host_.members()) {
        if (node != self)
            host_.sources.network.send(node, PeerService::kRows, encode_rows_message(news));
    }
}

Status RowReplicator::add_written(NodeRowStatus& news) {
    const std::map<std::uint64_t, RaftIndex> durable = TRY(host_.durable());
    for (const auto& [group, index] : durable)
        news.durable.push_back({group, written(group, index, durable.at(kSystemGroup))});
    return {};
}

/// System group entries that this node has yet to apply may still refer to parts in groups that it needed earlier.
RaftIndex RowReplicator::written(std::uint64_t group, RaftIndex durable, RaftIndex durable_system) {
    const RaftNode self = host_.sources.placement.self();
    if (group == kSystemGroup || host_.votes(group) || host_.board.needs_group_log(self, group)) {
        unneeded_.erase(group);
        return durable;
    }
    const auto since = unneeded_.emplace(group, host_.applied()).first;
    if (durable_system >= since->second) return kNeedsNone;
    has_to_write_ = true;
    return durable;
}

void RowReplicator::write_down() {
    const std::int64_t now = host_.clock.monotonic_nanos();
    if (now < wrote_at_ + kWriteEvery || !std::exchange(has_to_write_, false)) return;
    wrote_at_ = now;
    (void)host_.store.engine().flush();
}

/// Failures are ignored: a node that still needs the write-off requests it again.
void RowReplicator::order_write_offs() {
    for (const RaftNode node : host_.to_write_off()) {
        PlacementChange order;
        order.kind = PlacementChange::Kind::kWriteOff;
        order.spans = {kAllRows};
        order.node = node;
        (void)host_.order(order, stopping_);
    }
}

/// Reports to the leader the rows that this node lost by installing a snapshot from another node.
bool RowReplicator::recover_lost() {
    const std::optional<RaftIndex> at = host_.sources.placement.lost_at();
    if (!at) return false;
    fill_.reset();
    PlacementChange order;
    order.kind = PlacementChange::Kind::kLost;
    order.spans = {kAllRows};
    order.node = host_.sources.placement.self();
    order.index = *at;
    (void)host_.order(order, stopping_);
    return true;
}

bool RowReplicator::begin_fill() {
    const std::vector<PlacedRange> ranges = host_.sources.placement.fills();
    if (ranges.empty()) return false;
    const PlacedRange& range = ranges.front();
    const ShardId shard = host_.board.shard_map().shard_of(range.span.start).id;
    fill_.emplace(Fill{range, *range.find(host_.sources.placement.self()), range.span,
                       jobs().begin("row copy", fmt::format("shard {}", shard.value))});
    return true;
}

/// The leader may have changed the placement, or this node may have lost its rows in the meantime.
bool RowReplicator::is_current() const {
    for (const PlacedRange& range : host_.sources.placement.fills()) {
        if (range.span.start == fill_->range.span.start && range.span.end == fill_->range.span.end)
            return *range.find(host_.sources.placement.self()) == fill_->own;
    }
    return false;
}

PlacementChange RowReplicator::order_of(PlacementChange::Kind kind) const {
    PlacementChange order;
    order.kind = kind;
    order.spans = {{fill_->range.span.start, fill_->range.span.end}};
    order.node = host_.sources.placement.self();
    order.index = fill_->own.applies;
    return order;
}

bool RowReplicator::go_on() {
    if (!is_current()) {
        fill_.reset();
        return true;
    }
    Status done = fill_->rest.start < fill_->rest.end ? take_page() : finish();
    if (done.ok()) return !fill_ || !should_pause();
    if (done.error().state() == SqlState::kSnapshotTooOld)
        (void)host_.order(order_of(PlacementChange::Kind::kRefill), stopping_);
    return false;  // retry at the next step
}

/// A move leaves half of the time to the clients. A copy that restores the replication factor does not pause.
bool RowReplicator::should_pause() {
    const std::int64_t now = host_.clock.monotonic_nanos();
    if (fill_->busy_since == 0) fill_->busy_since = now;
    if (std::chrono::nanoseconds(now - fill_->busy_since) < kInterval) return false;
    fill_->busy_since = 0;
    estimate_total();
    const auto is_available = [this](const RowHolder& holder) {
        return !holder.fills && host_.sources.network.connected(holder.node);
    };
    return std::cmp_greater_equal(std::ranges::count_if(fill_->range.holders, is_available),
                                  fill_->range.replicas);
}

void RowReplicator::estimate_total() {
    CommittedRows rows(host_.store, &host_.sources);
    const auto copied =
        static_cast<double>(rows.approximate_bytes({fill_->range.span.start, fill_->rest.start}));
    if (copied == 0) return;
    const auto left = static_cast<double>(rows.approximate_bytes(fill_->rest));
    const std::uint64_t done = fill_->job.record().done;
    fill_->job.progress(
        done, done + static_cast<std::uint64_t>(static_cast<double>(done) * left / copied));
}

Status RowReplicator::take_page() {
    const RowReadRequest question{RowReadKind::kStored, fill_->own.since, {}, fill_->rest};
    const std::optional<RowReadResponse> page =
        TRY(read_remote_rows(host_.sources, question, stopping_));
    if (!page) return {};
    std::vector<RowVersion> versions;
    for (const RowReadEntry& line : page->lines) versions.push_back({line.key, line.row});
    {
        const std::unique_lock<std::mutex> held = host_.hold();
        if (!held || !is_current()) return {};
        TRY(add_missing_versions(host_.store, versions));
    }
    fill_->job.advance(versions.size());
    if (page->more)
        fill_->rest.start = versions.back().key + '\0';
    else
        fill_->rest.start = fill_->rest.end;
    return {};
}

/// The copied rows are not in the log, so they must be flushed before the copy is reported as complete.
Status RowReplicator::finish() {
    TRY(host_.store.engine().flush());
    TRY(host_.order(order_of(PlacementChange::Kind::kFilled), stopping_));
    const std::uint64_t done = fill_->job.record().done;
    fill_->job.progress(done, done);
    fill_->job.finish();
    fill_.reset();
    return {};
}

}  // namespace aerolith
