#include "cluster/replica/idle_heartbeats.h"

#include <algorithm>

#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

std::int64_t IdleHeartbeats::standby_interval(const RaftConfiguration& members) const {
    constexpr std::int64_t kMinHeartbeats = 5;
    const std::int64_t standbys =
        std::ranges::count(members, RaftRole::kStandby, &RaftMember::role);
    return heartbeat_ * std::max(kMinHeartbeats, standbys);
}

std::vector<RaftMessage> IdleHeartbeats::withhold(std::vector<RaftMessage>& messages,
                                                  const RaftStatus& status, RaftIndex applied,
                                                  std::int64_t now) {
    std::vector<RaftMessage> responses;
    const std::int64_t for_standbys = standby_interval(status.configuration);
    std::erase_if(messages, [&](const RaftMessage& message) {
        const RaftMember* member = find_member(status.configuration, message.to);
        const auto* append = std::get_if<AppendEntries>(&message.body);
        const bool is_voter = member && member->role == RaftRole::kVoter;
        // The standbys of a commit group are about to be promoted or removed.
        const bool is_standby =
            member && member->role == RaftRole::kStandby && message.group == kSystemGroup;
        if (!(is_voter || is_standby) || !append || !append->entries.empty() ||
            std::min({append->prev_index, append->commit, applied}) != status.last_index) {
            rounds_.erase(message.to);
            return false;
        }
        const std::int64_t expired = now - (is_voter ? 3 * heartbeat_ / 2 : for_standbys);
        Round& round = rounds_[message.to];
        if (round.term != message.term || round.index != status.last_index ||
            (round.response && round.began_at <= expired))
            round = {message.term, status.last_index, now};
        if (round.response) responses.push_back(*round.response);
        return round.response.has_value();
    });
    return responses;
}

// A response to an earlier message does not show that the member knows the commit index.
void IdleHeartbeats::note_received(const RaftMessage& message, std::int64_t echo,
                                   RaftIndex certified) {
    const auto found = rounds_.find(message.from);
    if (found == rounds_.end()) return;
    Round& round = found->second;
    const auto* result = std::get_if<AppendEntriesResult>(&message.body);
    if (result && message.term == round.term && result->rejected == 0 &&
        result->last_index == round.index && certified >= round.index && echo >= round.began_at)
        round.response = message;
    else
        round.response.reset();
}

}  // namespace aerolith
