#include "cluster/groups/election_log.h"

namespace aerolith {

ElectionLog::ElectionLog(ReplicaGroups& groups, Report report)
    : groups_(groups), report_(std::move(report)) {
    groups_.system().on_change([this](const Leadership& now) { first_group_changed(now); });
}

void ElectionLog::first_group_changed(const Leadership& now) {
    const Leadership before = std::exchange(first_group_, now);
    if (now.leader != 0)
        report_(Severity::kLog,
                fmt::format("node {}{} is the leader of group {} in term {}", now.leader,
                            now.leader == groups_.system().self() ? " (this node)" : "",
                            kSystemGroup, now.term));
    else if (before.leader != 0)
        report_(
            Severity::kLog,
            fmt::format("group {} has lost its leader of term {}, node {}; waiting for an election",
                        kSystemGroup, before.term, before.leader));
    else if (before.term != 0)
        report_(Severity::kLog,
                fmt::format("group {} has an election in term {}", kSystemGroup, now.term));
}

void ElectionLog::summarize_other_groups() {
    constexpr std::size_t kMaxNamedGroups = 5;
    if (!next_summary_.passed()) return;
    std::map<std::uint64_t, Leadership> current;
    std::vector<std::string> named;
    std::size_t changed = 0;
    for (const auto& replica : groups_.all()) {
        const std::uint64_t group = replica->group();
        if (group == kSystemGroup) continue;
        const Leadership now = current[group] = replica->leadership();
        const Leadership before = reported_[group];
        if (now == before || (now.leader == 0 && before.leader == 0)) continue;
        if (++changed > kMaxNamedGroups) continue;
        named.push_back(now.leader == 0 ? fmt::format("group {} has no leader", group)
                                        : fmt::format("node {} leads group {} in term {}",
                                                      now.leader, group, now.term));
    }
    reported_ = std::move(current);
    if (changed == 0) return;
    if (changed > named.size()) named.push_back(fmt::format("and {} more", changed - named.size()));
    report_(Severity::kLog,
            fmt::format("leadership of commit groups has changed: {}", fmt::join(named, ", ")));
    next_summary_ = Deadline::after(std::chrono::seconds(10));
}

}  // namespace aerolith
