#include "cluster/rpc/state_sender.h"

#include <algorithm>
#include <vector>

namespace aerolith {

std::chrono::nanoseconds StateSender::period(std::size_t recipients) const {
    return std::max<std::chrono::nanoseconds>(std::chrono::seconds(1),
                                              interval_ * static_cast<std::int64_t>(recipients));
}

void StateSender::update(const std::map<RaftNode, std::string>& states, std::int64_t now,
                         const Send& send) {
    std::vector<RaftNode> due;
    {
        const std::lock_guard lock(mutex_);
        const std::int64_t expired = now - period(states.size()).count();
        std::erase_if(sent_, [&](const auto& each) {
            return !states.contains(each.first) || each.second.at <= expired;
        });
        std::vector<RaftNode> changed;
        for (const auto& [node, state] : states) {
            if (!sent_.contains(node))
                due.push_back(node);
            else if (sent_[node].state != state)
                changed.push_back(node);
        }
        std::ranges::stable_sort(changed, {}, [&](RaftNode node) { return sent_[node].at; });
        changed.resize(std::min(changed.size(), max_changes_));
        due.insert(due.end(), changed.begin(), changed.end());
        for (const RaftNode node : due) sent_[node] = {states.at(node), now};
    }
    for (const RaftNode node : due) send(node, states.at(node));
}

void StateSender::invalidate(RaftNode node) {
    const std::lock_guard lock(mutex_);
    sent_.erase(node);
}

}  // namespace aerolith
