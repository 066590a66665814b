#pragma once

#include <algorithm>
#include <atomic>
#include <deque>
#include <span>

#include "cluster/raft/raft_core.h"
#include "common/assert.h"
#include "runtime/clock.h"

namespace aerolith {

/// Accounts for the entries that a replica retains, and decides when to truncate or rewrite them. Used on the
/// replica's thread unless stated otherwise.
class LogRetention {
  public:
    /// `memory_bytes` is the memory limit of the node.
    LogRetention(std::size_t limit_bytes, std::uint64_t memory_bytes)
        : max_lag_bytes_(std::clamp(memory_bytes / 8, kMinLagBytes, kMaxLagBytes)),
          limit_(limit_bytes) {}

    /// Adds the entries, replacing any from index `first` on.
    void append(RaftIndex first, std::span<const RaftEntry> entries);
    void clear() {
        sizes_.clear();
        bytes_ = 0;
    }
    /// Removes the entries before index `first`.
    void truncate_below(RaftIndex first);
    /// Allows the truncated entries to be deleted from disk. REQUIRES: the new chain anchor is durable.
    void publish_truncation() { droppable_index_.store(truncated_to_); }
    bool empty() const { return sizes_.empty(); }
    /// REQUIRES: !empty(), as for last_index() and first_to_retain().
    RaftIndex first_index() const {
        DEBUG_ASSERT(!empty());
        return sizes_.front().index;
    }
    RaftIndex last_index() const {
        DEBUG_ASSERT(!empty());
        return sizes_.back().index;
    }
    /// Returns the first index left after truncating to `target_bytes`, but removing no entry after `last`.
    RaftIndex first_to_retain(std::size_t target_bytes, RaftIndex last) const;
    /// Returns whether a leader may retain further entries for followers that are alive but slow. A new member needs all
    /// entries since its snapshot began. The limit applies to the shared log, so that it bounds the disk space and the
    /// memory of all groups together.
    bool may_wait_for_followers() const {
        return empty() ||
               log_bytes_.load() - std::max(sizes_.front().position, moved_to_) <= max_lag_bytes_;
    }

    /// Calls `truncate(target_bytes)` if a truncation is due. Returns whether the caller must then rewrite the
    /// retained entries at the end of the shared log.
    bool enforce_limits(Clock& clock, const auto& truncate) {
        const std::size_t limit = limit_.load();
        const std::uint64_t log_bytes = log_bytes_.load();
        if (!empty() && bytes_ > limit && first_index() <= flushed_index_.load() &&
            clock.monotonic_nanos() >= truncate_from_) {
            truncate(limit / 2);
            truncate_from_ = clock.monotonic_nanos() + kTruncateIntervalNanos;
        }
        exceeds_limit_.store(bytes_ > limit);
        const bool is_held_for_followers = !empty() && first_index() <= flushed_index_.load();
        is_full_.store(bytes_ > std::max(kMaxKeptBytes, 2 * limit) +
                                    (is_held_for_followers ? max_lag_bytes_ : 0));
        if (log_bytes - rewritten_at_.load() < kMoveAfterBytes) return false;
        rewritten_at_.store(log_bytes);
        if (bytes_ > kMovedBytes) truncate(kMovedBytes);
        if (bytes_ > kMovedBytes && !is_idle_and_pins_log(log_bytes)) return false;
        moved_to_ = log_bytes;
        return true;
    }

    // --- Thread-safe
    void set_limit(std::size_t bytes) { limit_.store(bytes); }
    /// Records the applied index that is durable in the store.
    void set_flushed_index(RaftIndex index) { flushed_index_.store(index); }
    /// Records the bytes written to the shared log. Returns whether enforce_limits() may have work to do.
    bool set_shared_log_bytes(std::uint64_t bytes);
    /// Returns the index up to which the log may be deleted from disk.
    RaftIndex droppable_index() const { return droppable_index_.load(); }
    /// Returns whether proposals must be rejected.
    bool is_full() const { return is_full_.load(); }

  private:
    /// Returns whether the group has long had no new entry, and its entries keep many times their size on disk. They
    /// cannot always be truncated: that needs a newer snapshot than the last one. REQUIRES: !empty().
    bool is_idle_and_pins_log(std::uint64_t log_bytes) const;

    /// Each time the shared log grows by kMoveAfterBytes, retained entries of at most kMovedBytes in total are
    /// rewritten at its end.
    static constexpr std::uint64_t kMoveAfterBytes = 128u << 20;
    static constexpr std::size_t kMovedBytes = 1u << 20;
    static constexpr std::int64_t kTruncateIntervalNanos = 50'000'000;
    static constexpr std::uint64_t kMinLagBytes = 256u << 20;
    static constexpr std::uint64_t kMaxLagBytes = std::uint64_t{16} << 30;
    /// Limit on the log that cannot be truncated because the store has not flushed its effects.
    static constexpr std::size_t kMaxKeptBytes = std::size_t{1} << 30;

    struct EntrySize {
        RaftIndex index;
        std::size_t bytes;
        std::uint64_t position;  // log_bytes_ when the entry was appended
    };

    const std::uint64_t max_lag_bytes_;
    std::deque<EntrySize> sizes_;
    std::uint64_t moved_to_ = 0;  // log_bytes_ when the entries were last rewritten
    std::size_t bytes_ = 0;
    RaftIndex truncated_to_ = 0;
    std::int64_t truncate_from_ = 0;  // monotonic nanoseconds
    std::atomic<std::size_t> limit_;
    std::atomic<RaftIndex> flushed_index_{0};
    std::atomic<RaftIndex> droppable_index_{0};
    std::atomic<std::uint64_t> log_bytes_{0};
    std::atomic<std::uint64_t> rewritten_at_{0};  // log_bytes_ when a rewrite was last due
    std::atomic<bool> exceeds_limit_{false};
    std::atomic<bool> is_full_{false};
};

}  // namespace aerolith
