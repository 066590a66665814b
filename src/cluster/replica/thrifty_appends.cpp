#include "cluster/replica/thrifty_appends.h"

#include <algorithm>
#include <iterator>

namespace aerolith {

namespace {

constexpr std::size_t kHeldBytes = 64u << 10;

/// Returns whether the message has only uncommitted entries. Catch-up messages are never delayed.
bool is_new(const RaftMessage& message) {
    const auto* append = std::get_if<AppendEntries>(&message.body);
    return append && !append->entries.empty() && append->prev_index >= append->commit;
}

/// Moves the entries of `next` into `message` if they directly follow its own. Returns whether it did.
bool join(RaftMessage& message, RaftMessage& next) {
    auto* first = std::get_if<AppendEntries>(&message.body);
    auto* second = std::get_if<AppendEntries>(&next.body);
    if (!first || !second || message.term != next.term ||
        first->prev_index + first->entries.size() != second->prev_index)
        return false;
    std::ranges::move(second->entries, std::back_inserter(first->entries));
    first->commit = std::max(first->commit, second->commit);
    return true;
}

}  // namespace

void ThriftyAppends::answered_in_time(RaftNode member) {
    if (!quickest_.empty() && quickest_.front() == member) return;
    std::erase(quickest_, member);
    quickest_.insert(quickest_.begin(), member);
}

bool ThriftyAppends::is_needed(RaftNode member, std::size_t needed) const {
    if (quickest_.size() < needed) return true;
    const auto end = quickest_.begin() + static_cast<std::ptrdiff_t>(needed);
    return std::find(quickest_.begin(), end, member) != end;
}

void ThriftyAppends::put_back(RaftNode member, std::vector<RaftMessage>& messages) {
    auto held = held_.extract(member);
    if (held.empty()) return;
    RaftMessage& first = held.mapped().message;
    if (!messages.empty() && join(first, messages[0]))
        messages[0] = std::move(first);
    else
        messages.insert(messages.begin(), std::move(first));
}

void ThriftyAppends::hold_back(Outbox& outbox, std::size_t needed, std::int64_t now) {
    for (const auto& [to, held] : held_) {
        if (held.until <= now) outbox.try_emplace(to);
    }
    const bool asks_all = now >= ask_all_at_;
    for (auto& [to, messages] : outbox) {
        const bool can_wait = !messages.empty() && std::ranges::all_of(messages, is_new);
        if (can_wait && asks_all) ask_all_at_ = now + kAskAllNanos;
        const std::int64_t until = can_wait ? deadline(to, messages[0], now) : 0;
        put_back(to, messages);
        if (asks_all || is_needed(to, needed) || now >= until || messages.size() > 1 ||
            std::get<AppendEntries>(messages[0].body).data_bytes() > kHeldBytes)
            continue;
        held_.emplace(to, Held{std::move(messages[0]), until});
        messages.clear();
    }
}

/// A delayed message keeps its deadline, unless `next` shows that its first entry has been committed meanwhile.
std::int64_t ThriftyAppends::deadline(RaftNode member, const RaftMessage& next,
                                      std::int64_t now) const {
    const auto held = held_.find(member);
    if (held != held_.end() && std::get<AppendEntries>(held->second.message.body).prev_index >=
                                   std::get<AppendEntries>(next.body).commit)
        return held->second.until;
    return now + kTimeoutNanos;
}

void ThriftyAppends::release(Outbox& outbox) {
    while (!held_.empty()) {
        const RaftNode to = held_.begin()->first;
        put_back(to, outbox[to]);
    }
}

std::int64_t ThriftyAppends::due() const {
    std::int64_t due = INT64_MAX;
    for (const auto& [to, held] : held_) due = std::min(due, held.until);
    return due;
}

}  // namespace aerolith
