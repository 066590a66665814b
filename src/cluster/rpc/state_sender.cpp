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
            const auto current = states.find(each.first);
            return current == states.end() || current->second != each.second.state ||
                   each.second.at <= expired;
        });
        for (const auto& [node, state] : states) {
            if (sent_.contains(node)) continue;
            sent_[node] = {state, now};
            due.push_back(node);
        }
    }
    for (const RaftNode node : due) send(node, states.at(node));
}

void StateSender::invalidate(RaftNode node) {
    const std::lock_guard lock(mutex_);
    sent_.erase(node);
}

}  // namespace aerolith
