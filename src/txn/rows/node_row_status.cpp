#include "txn/rows/node_row_status.h"

namespace aerolith {

void NodeRowStatusTable::publish(const NodeRowStatus& status, const RaftConfiguration& members,
                                 PeerNetwork& network) {
    put(self_, status);
    const std::string message = encode_rows_message(status);
    std::map<RaftNode, std::string> messages;
    for (const RaftMember& member : members)
        if (member.id != self_) messages[member.id] = message;
    sender_.update(messages, clock_.monotonic_nanos(), [&](RaftNode to, const std::string& state) {
        network.send(to, PeerService::kRows, state);
    });
}

bool NodeRowStatusTable::is_within(const Received& received, std::chrono::nanoseconds age) const {
    return clock_.monotonic_nanos() - received.at <
           std::max(age, 3 * sender_.period(heard_.size())).count();
}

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
        if (is_within(heard, kLately) && heard.news.applied >= applied_before_) behind.erase(node);
    }
    return behind;
}

Timestamp NodeRowStatusTable::oldest_snapshot() const {
    std::lock_guard lock(mutex_);
    Timestamp oldest{UINT64_MAX};
    for (const auto& [node, heard] : heard_) {
        if (is_within(heard, kLately)) oldest = std::min(oldest, heard.news.oldest_snapshot);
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
    return heard != heard_.end() && !is_within(heard->second, kMissing);
}

}  // namespace aerolith
