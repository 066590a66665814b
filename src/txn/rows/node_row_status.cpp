#include "txn/rows/node_row_status.h"

namespace aerolith {

void NodeRowStatusTable::publish(const NodeRowStatus& status, const RaftConfiguration& members,
                                 PeerNetwork& network) {
    const NodeRowStatus before = last_of(self_);
    put(self_, status);
    // Other changes can wait: without them, the other nodes only keep more row versions.
    if (status.oldest_snapshot < before.oldest_snapshot ||
        status.suspended_groups != before.suspended_groups ||
        status.witnessed_groups != before.witnessed_groups ||
        status.load.sparse_share != before.load.sparse_share ||
        status.load.write_pressure > before.load.write_pressure)
        for (const RaftMember& member : members) sender_.invalidate(member.id);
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
    if (node == self_) {
        applied_before_.push_back(heard.news.applied);
        const std::size_t others = std::max<std::size_t>(heard_.size() - 1, 1);
        while (applied_before_.size() > (others - 1) / StateSender::kFewChanges + 1)
            applied_before_.pop_front();
    }
    heard = {news, clock_.monotonic_nanos()};
}

NodeRowStatus NodeRowStatusTable::last_of(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard == heard_.end() ? NodeRowStatus() : heard->second.news;
}

bool NodeRowStatusTable::is_caught_up(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard != heard_.end() && is_within(heard->second, kLately) &&
           heard->second.news.applied >= applied_before_.front();
}

Timestamp NodeRowStatusTable::oldest_snapshot() const {
    std::lock_guard lock(mutex_);
    Timestamp oldest{UINT64_MAX};
    for (const auto& [node, heard] : heard_) {
        if (is_within(heard, kLately)) oldest = std::min(oldest, heard.news.oldest_snapshot);
    }
    return oldest;
}

NodeLoad NodeRowStatusTable::peer_load() const {
    std::lock_guard lock(mutex_);
    NodeLoad load;
    std::vector<std::uint8_t> pressures;
    for (const auto& [node, heard] : heard_) {
        if (node == self_ || !is_within(heard, std::chrono::seconds(2))) continue;
        load.add(heard.news.load);
        pressures.push_back(heard.news.load.write_pressure);
    }
    std::ranges::sort(pressures, std::greater());
    const std::size_t faults = faults_;
    load.write_pressure = faults < pressures.size() ? pressures[faults] : 0;
    return load;
}

void NodeRowStatusTable::received(RaftNode from, std::string_view message) {
    const Result<NodeRowStatus> status = decode_rows_message<NodeRowStatus>(message);
    if (!status.ok()) return;
    const bool has_new_load = status->load != last_of(from).load;
    put(from, *status);
    if (has_new_load) set_peer_load(peer_load());
}

bool NodeRowStatusTable::is_missing(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto heard = heard_.find(node);
    return heard != heard_.end() && !is_within(heard->second, kMissing);
}

}  // namespace aerolith
