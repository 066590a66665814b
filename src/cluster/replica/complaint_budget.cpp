#include "cluster/replica/complaint_budget.h"

namespace aerolith {

bool ComplaintBudget::allows(RaftNode complainer, RaftNode leader, std::int64_t now) const {
    const auto found = periods_.find({complainer, leader});
    return found == periods_.end() || found->second.allows(now);
}

void ComplaintBudget::spend(RaftNode complainer, RaftNode leader, std::size_t max_barred,
                            std::int64_t now) {
    periods_[{complainer, leader}].spend(now, kFirstPeriod * timeout_, kQuietPeriod * timeout_);
    if (leader == 0) return;
    std::deque<RaftNode>& leaders = deposed_by_[complainer];
    std::erase(leaders, leader);
    leaders.push_back(leader);
    while (leaders.size() > max_barred) leaders.pop_front();
}

std::set<RaftNode> ComplaintBudget::barred(std::int64_t now) const {
    std::set<RaftNode> nodes;
    for (const auto& [complainer, leaders] : deposed_by_)
        for (const RaftNode leader : leaders)
            if (!allows(complainer, leader, now)) nodes.insert(leader);
    return nodes;
}

}  // namespace aerolith
