#include "cluster/replica/append_pacing.h"

#include <algorithm>

namespace aerolith {

namespace {

/// Smaller messages are cheap enough to resend.
constexpr std::size_t kLargeBytes = 64u << 10;
constexpr std::int64_t kTimeoutNanos = 1'000'000'000;
/// Extends the timeout by message size, assuming that a follower writes at least 10 MB/s.
constexpr std::int64_t kNanosPerByte = 100;

}  // namespace

bool AppendPacing::pace(RaftMessage& message, std::int64_t now) {
    auto* append = std::get_if<AppendEntries>(&message.body);
    if (!append || append->entries.empty()) return true;
    const std::size_t bytes = append->data_bytes();
    const RaftIndex first = append->prev_index + 1;
    const RaftIndex last = append->prev_index + append->entries.size();
    UnderWay& sent = under_way_[message.to];
    const bool waits = sent.term == message.term && now < sent.until;
    if (waits && sent.first <= first && last <= sent.last && bytes >= kLargeBytes) {
        append->entries.clear();
        append->commit = std::min(append->commit, append->prev_index);
        return first == sent.first;
    }
    const std::int64_t patience = static_cast<std::int64_t>(bytes) * kNanosPerByte;
    if (waits && first == sent.last + 1)
        sent = {message.term, sent.first, last, sent.until + patience};
    else if (bytes >= kLargeBytes)
        sent = {message.term, first, last, now + kTimeoutNanos + patience};
    return true;
}

void AppendPacing::answered(const RaftMessage& message) {
    const auto* result = std::get_if<AppendEntriesResult>(&message.body);
    const auto sent = under_way_.find(message.from);
    if (!result || sent == under_way_.end() || message.term != sent->second.term) return;
    if (result->rejected != 0 || result->last_index >= sent->second.last)
        under_way_.erase(sent);
    else
        sent->second.first = std::max(sent->second.first, result->last_index + 1);
}

}  // namespace aerolith
