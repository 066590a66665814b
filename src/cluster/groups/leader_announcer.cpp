#include "cluster/groups/leader_announcer.h"

namespace aerolith {

void LeaderAnnouncer::run(const Replicas& replicas, std::int64_t now,
                          const StateSender::Send& send) {
    if (now < look_at_) return;
    look_at_ = now + kLookNanos;
    std::map<RaftNode, std::string> news;
    RaftConfiguration nodes;
    for (const auto& replica : replicas) {
        const RaftStatus status = replica->status();
        if (replica->group() == kSystemGroup) nodes = status.configuration;
        if (status.state != RaftState::kLeader || replica->group() == kSystemGroup) continue;
        ByteWriter one;
        one.put(replica->group()).put(status.term);
        one.put(std::string_view(encode_configuration(status.configuration)));
        for (const RaftMember& node : nodes) {
            const RaftMember* member = find_member(status.configuration, node.id);
            if (!member || member->role == RaftRole::kSpare) news[node.id].append(one.bytes());
        }
    }
    sender_.update(news, now, send);
}

void LeaderAnnouncer::receive(RaftNode from, std::string_view news) {
    const std::lock_guard lock(mutex_);
    if (deliver(from, news).ok()) received_[from] = news;
}

void LeaderAnnouncer::deliver_again() {
    const std::lock_guard lock(mutex_);
    for (const auto& [from, news] : received_) (void)deliver(from, news);
}

Status LeaderAnnouncer::deliver(RaftNode from, std::string_view news) {
    ByteReader reader(news);
    while (!reader.at_end()) {
        const auto group = TRY(reader.get<std::uint64_t>());
        const auto term = TRY(reader.get<RaftTerm>());
        RaftConfiguration members = TRY(decode_configuration(TRY(reader.get_string())));
        if (const auto replica = find_(group))
            replica->on_leader_announcement(from, term, std::move(members));
    }
    return {};
}

}  // namespace aerolith
