#include "txn/rows/node_row_status.h"

namespace aerolith {

void NodeRowStatusTable::put(RaftNode node, const NodeRowStatus& news) {
    std::lock_guard lock(mutex_);
    Received& heard = heard_[node];
    if (node == self_) applied_before_ = heard.news.applied;
    heard = {news, clock_.monotonic_nanos()};
}

NodeRowStatus NodeRowStatusTable::last_of(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard == heard_.end() ? NodeRowStatus() : heard->second.news;
}

std::set<RaftNode> NodeRowStatusTable::behind(const std::set<RaftNode>& nodes) const {
    std::set<RaftNode> behind = nodes;
    std::lock_guard lock(mutex_);
    for (const auto& [node, heard] : heard_) {
        const bool lately = clock_.monotonic_nanos() - heard.at < kLately;
        if (lately && heard.news.applied >= applied_before_) behind.erase(node);
    }
    return behind;
}

Timestamp NodeRowStatusTable::oldest_snapshot() const {
    std::lock_guard lock(mutex_);
    Timestamp oldest{UINT64_MAX};
    for (const auto& [node, heard] : heard_) {
        if (clock_.monotonic_nanos() - heard.at < kLately)
            oldest = std::min(oldest, heard.news.oldest_snapshot);
    }
    return oldest;
}

void NodeRowStatusTable::received(RaftNode from, std::string_view message) {
    const Result<NodeRowStatus> status = decode_rows_message<NodeRowStatus>(message);
    if (status.ok()) put(from, *status);
}

bool NodeRowStatusTable::is_missing(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard != heard_.end() && clock_.monotonic_nanos() - heard->second.at > kMissing;
}

}  // namespace aerolith
