#include "cluster/replica/frame_queue.h"

namespace aerolith {

void FrameQueue::add(Queued queued) {
    if (queued.bytes > 0) bytes_[queued.from] += queued.bytes;
    frames_.push_back(std::move(queued));
}

bool FrameQueue::push_limited(RaftNode from, RaftFrame frame, std::size_t bytes) {
    bytes = std::max(bytes, kMinFrameBytes);
    if (const std::size_t queued = bytes_[from]; queued > 0 && queued + bytes > kMaxBytes)
        return false;
    // A replica processes evidence and attestations before the messages that rely on them.
    const auto split_off = [&](auto field, std::size_t per_part) {
        auto& all = frame.*field;
        auto first = all.begin();
        const auto step = static_cast<std::ptrdiff_t>(per_part);
        for (; all.end() - first > step; first += step) {
            RaftFrame part;
            part.certified = frame.certified;
            (part.*field)
                .assign(std::make_move_iterator(first), std::make_move_iterator(first + step));
            add({from, std::move(part), kMinFrameBytes});
        }
        all.erase(all.begin(), first);
    };
    split_off(&RaftFrame::evidence, 1);
    split_off(&RaftFrame::statements, kMaxPartAttestations);
    add({from, std::move(frame), bytes});
    return true;
}

void FrameQueue::drain(Clock& clock, const std::function<void(RaftNode, RaftFrame)>& take) {
    std::map<RaftNode, std::int64_t> used;  // nanoseconds
    bytes_.clear();
    for (Queued& each : std::exchange(frames_, {})) {
        if (each.bytes == 0) {
            take(each.from, std::move(each.frame));
        } else if (used[each.from] >= kMaxTurnNanos) {
            add(std::move(each));
        } else {
            const std::int64_t start = clock.monotonic_nanos();
            take(each.from, std::move(each.frame));
            used[each.from] += clock.monotonic_nanos() - start;
        }
    }
}

void FrameQueue::append(FrameQueue newer) {
    for (Queued& each : newer.frames_) add(std::move(each));
}

}  // namespace aerolith
