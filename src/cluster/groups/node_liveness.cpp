#include "cluster/groups/node_liveness.h"

#include <algorithm>
#include <utility>

namespace aerolith {

void NodeLiveness::record_contact(RaftNode node, std::int64_t now) {
    std::lock_guard lock(mutex_);
    contacts_[node] = now;
}

std::int64_t NodeLiveness::last_contact(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto found = contacts_.find(node);
    return found == contacts_.end() ? INT64_MIN / 2 : found->second;
}

void NodeLiveness::tick(std::int64_t now) {
    std::lock_guard lock(mutex_);
    const std::int64_t gap = now - std::exchange(ticked_at_, now);
    if (gap <= timeout_ / 4) return;
    for (auto& [node, contact] : contacts_) contact = std::min(now, contact + gap);
}

}  // namespace aerolith
