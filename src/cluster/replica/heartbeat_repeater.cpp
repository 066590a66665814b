#include "cluster/replica/heartbeat_repeater.h"

namespace aerolith {

void HeartbeatRepeater::note_sent(const RaftMessage& message, std::int64_t now) {
    sent_at_ = now;
    const auto* append = std::get_if<AppendEntries>(&message.body);
    if (!append) return;
    const AppendEntries empty{
        append->prev_index, append->prev_term, std::min(append->commit, append->prev_index), {}};
    heartbeats_[message.to] = {message.group, message.from, message.to, message.term, empty};
}

void HeartbeatRepeater::repeat(std::int64_t now,
                               const std::function<void(RaftNode, std::string)>& send) const {
    if (!leads_) return;
    for (const auto& [to, message] : heartbeats_)
        send(to, encode_frame({now, 0, 0, released_, {message}, 0, {}, {}, {}}));
}

}  // namespace aerolith
