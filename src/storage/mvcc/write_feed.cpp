#include "storage/mvcc/write_feed.h"

#include <algorithm>
#include <utility>

namespace aerolith {

WriteFeed::Subscription::Subscription(WriteFeed& feed, KeySpan span)
    : feed_(feed), span_(std::move(span)) {
    const std::lock_guard lock(feed_.mutex_);
    feed_.subscriptions_.push_back(this);
    // note() uses the two variables in the opposite order, so each commit is either queued or covered by since().
    feed_.has_subscribers_.store(true);
    since_ = {feed_.newest_.load()};
}

WriteFeed::Subscription::~Subscription() {
    const std::lock_guard lock(feed_.mutex_);
    std::erase(feed_.subscriptions_, this);
    feed_.has_subscribers_.store(!feed_.subscriptions_.empty());
}

std::optional<std::vector<WriteFeed::Write>> WriteFeed::Subscription::take() {
    const std::lock_guard lock(feed_.mutex_);
    if (!queue_) return std::nullopt;
    bytes_ = 0;
    return std::exchange(*queue_, {});
}

void WriteFeed::note(std::span<const RowChange> changes) {
    if (changes.empty()) return;
    advance(changes.back().commit);
    if (!has_subscribers_.load()) return;
    const std::lock_guard lock(mutex_);
    const auto [first, last] = std::ranges::minmax(changes, {}, &RowChange::key);
    for (Subscription* each : subscriptions_) {
        if (last.key < each->span_.start || first.key >= each->span_.end) continue;
        for (const RowChange& change : changes) {
            if (!each->queue_) break;
            if (!each->span_.contains(change.key)) continue;
            Write& write = each->queue_->emplace_back(
                Write{std::string(change.key), std::nullopt, change.commit});
            if (!change.deleted) write.row = change.row;
            each->bytes_ += sizeof(Write) + change.key.size() + change.row.size();
            if (each->bytes_ > kMaxQueueBytes) each->queue_.reset();
        }
    }
}

void WriteFeed::invalidate(const KeySpan& span) {
    const std::lock_guard lock(mutex_);
    for (Subscription* each : subscriptions_)
        if (span.start < each->span_.end && (span.end.empty() || each->span_.start < span.end))
            each->queue_.reset();
}

}  // namespace aerolith
