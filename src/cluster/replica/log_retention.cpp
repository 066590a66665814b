#include "cluster/replica/log_retention.h"

namespace aerolith {

void LogRetention::append(RaftIndex first, std::span<const RaftEntry> entries) {
    while (!empty() && last_index() >= first) {
        bytes_ -= sizes_.back().bytes;
        sizes_.pop_back();
    }
    for (const RaftEntry& entry : entries) {
        sizes_.push_back({first++, entry.data->size(), log_bytes_.load()});
        bytes_ += entry.data->size();
    }
}

void LogRetention::truncate_below(RaftIndex first) {
    while (!empty() && first_index() < first) {
        bytes_ -= sizes_.front().bytes;
        sizes_.pop_front();
    }
    DEBUG_ASSERT(!empty() || bytes_ == 0);
    truncated_to_ = first - 1;
}

RaftIndex LogRetention::first_to_retain(std::size_t target_bytes, RaftIndex last) const {
    RaftIndex first = first_index();
    std::size_t left = bytes_;
    for (const auto& [index, size, position] : sizes_) {
        if (left <= target_bytes || index > last) break;
        left -= size;
        first = index + 1;
    }
    return first;
}

bool LogRetention::is_idle_and_pins_log(std::uint64_t log_bytes) const {
    // These limit the extra writes, and the time for which one rewrite delays the other groups.
    constexpr std::uint64_t kPinnedPerRewritten = 8, kMaxRewrittenBytes = 64u << 20;
    const std::uint64_t pinned = log_bytes - std::max(sizes_.front().position, moved_to_);
    return log_bytes - sizes_.back().position >= kMoveAfterBytes &&
           bytes_ <= std::min(pinned / kPinnedPerRewritten, kMaxRewrittenBytes);
}

bool LogRetention::set_shared_log_bytes(std::uint64_t bytes) {
    log_bytes_.store(bytes);
    return exceeds_limit_.load() || bytes - rewritten_at_.load() >= kMoveAfterBytes;
}

}  // namespace aerolith
