#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "storage/encoding/key_value.h"
#include "storage/segments/row_change.h"

namespace aerolith {

/// Delivers the committed writes of key spans to in-memory structures that are derived from those spans. A write is
/// delivered before any snapshot can see it. Thread-safe.
class WriteFeed {
  public:
    struct Write {
        std::string key;
        std::optional<std::string> row;  ///< nullopt for a deletion
        Timestamp commit;
    };

    /// The queue of one subscriber. Must not outlive the feed.
    class Subscription {
      public:
        Subscription(WriteFeed& feed, KeySpan span);
        ~Subscription();
        Subscription(const Subscription&) = delete;

        /// Returns the newest commit that may be missing from the queue. The store already has its rows.
        Timestamp since() const { return since_; }
        /// Removes and returns the queued writes, in commit order. Returns nullopt from the time that a change was
        /// lost: the queue overflowed, or rows were loaded, moved or dropped in bulk.
        std::optional<std::vector<Write>> take();

      private:
        friend WriteFeed;

        WriteFeed& feed_;
        const KeySpan span_;
        Timestamp since_;
        std::optional<std::vector<Write>> queue_{std::in_place};
        std::size_t bytes_ = 0;
    };

    // The store calls these after it has changed the rows.
    void note(std::span<const RowChange> changes);
    void invalidate(const KeySpan& span);
    /// Reports a commit whose writes do not pass through note(). Must precede the invalidate() of its spans.
    void advance(Timestamp commit) { newest_.store(commit.value); }

  private:
    static constexpr std::size_t kMaxQueueBytes = 32u << 20;

    std::atomic<std::uint64_t> newest_{0};
    std::atomic<bool> has_subscribers_{false};
    std::mutex mutex_;  // also guards the queues
    std::vector<Subscription*> subscriptions_;
};

}  // namespace aerolith
