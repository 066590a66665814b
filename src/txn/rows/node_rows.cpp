#include "txn/rows/node_rows.h"

namespace aerolith {

void NodeRows::connect(MvccStore& store, PeerNetwork& network, Replica& replica) {
    sources_.emplace(RowSources{placement_, network, replica});
    service_ = std::make_unique<RowService>(store, placement_, replica, board_);
}

void NodeRows::start(Scheduler& scheduler, RowReplicatorHost host) {
    host.oldest_snapshot = [this, sessions = std::move(host.oldest_snapshot)] {
        const Timestamp read = sessions();
        return std::min(read, placement_.oldest_backfill_snapshot().value_or(read));
    };
    host.to_write_off = [this] {
        std::lock_guard lock(mutex_);
        return std::exchange(to_write_off_, {});
    };
    maintenance_ = std::make_unique<RowReplicator>(std::move(host));
    service_thread_ = scheduler.start_service({"rows", {}, RowReplicator::kInterval},
                                              [this] { return maintenance_->step(); });
}

void NodeRows::stop() {
    if (maintenance_) maintenance_->stop();
    service_thread_.reset();
}

Status NodeRows::may_lose_rows(RaftNode node, RaftIndex applied) {
    if (!placement_.counts_on(node, applied)) return {};
    if (placement_.has_only_copy(node))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "node {} stores the only copy of some rows", node);
    {
        std::lock_guard lock(mutex_);
        to_write_off_.insert(node);
    }
    return error(
        SqlState::kCannotConnectNow,
        "node {} cannot discard its rows yet because it still counts as one of their replicas",
        node);
}

Timestamp NodeRows::needed_elsewhere() const {
    if (placement_.is_everywhere() && !(sources_ && sources_->groups)) return {UINT64_MAX};
    const Timestamp read = board_.oldest_snapshot();
    return std::min(read, placement_.oldest_backfill_snapshot().value_or(read));
}

PlacementMembers NodeRows::members(std::set<RaftNode> all, std::set<RaftNode> able) const {
    std::erase_if(able, [this](RaftNode node) { return board_.is_missing(node); });
    const Timestamp oldest = board_.oldest_snapshot(all);
    std::set<RaftNode> behind = board_.behind(all);
    return {std::move(all), std::move(able), oldest, {}, std::move(behind)};
}

}  // namespace aerolith
