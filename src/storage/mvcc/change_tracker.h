#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

/// A write to the node's metadata (Family::kState) that happened between the commit at timestamp `after` and the next
/// commit.
struct StateChange {
    Timestamp after;
    std::string name, value;

    void fields(auto& archive) { archive(after, name, value); }
};

/// Tracks the keys written by recent commits, so that the commit archive can find their versions without scanning all
/// rows. Memory is bounded: beyond the key limit, only the smallest and largest key of each index are kept.
/// A single thread calls note_row() and note_state() before the commit becomes visible. Rows of different commit groups
/// arrive in any order. All other methods are thread-safe.
class ChangeTracker {
  public:
    explicit ChangeTracker(std::size_t max_keys = 256 << 10) : max_keys_(max_keys) {}

    /// Records that `commit` wrote `key`, which may also be the common prefix of many keys.
    void note_row(std::string_view key, Timestamp commit) {
        if (is_on_.load(std::memory_order_relaxed))
            add(key, commit);
        else
            note_missed(commit);
    }
    /// Records that commits up to `last` may have been stored without note_row().
    void note_missed(Timestamp last) {
        for (std::uint64_t old = missed_.load(); old < last.value;)
            missed_.compare_exchange_weak(old, last.value);
    }
    /// Records that the metadata entry `name` (Family::kState) was set to `value` after the commit at timestamp
    /// `after`.
    void note_state(std::string_view name, std::string_view value, Timestamp after);

    /// Enables or disables tracking; it is initially disabled. The tracker is unaware of commits stored before it was
    /// constructed, so the caller must call discard_up_to() with the last of those.
    void turn(bool on);
    /// Returns whether all row and state changes after the commit `from` have been recorded.
    bool is_complete_since(Timestamp from) const;
    /// Returns sorted, disjoint spans that cover all keys in `within` written by commits in (from, to], and possibly
    /// other keys. Returns all of `within` unless is_complete_since(from).
    /// REQUIRES: the commit `to` is visible.
    std::vector<KeySpan> spans(const KeySpan& within, Timestamp from, Timestamp to) const;
    /// Returns, in order, the recorded state changes whose `after` is in [from, to).
    std::vector<StateChange> states(Timestamp from, Timestamp to) const;
    /// Discards the records of commits at or below `last`.
    void discard_up_to(Timestamp last);
    /// Returns whether the tracker has used at least half of its capacity.
    bool is_filling() const;

  private:
    struct Key {
        std::string key;
        Timestamp commit;
    };
    struct Range {
        std::string first, last;
        Timestamp newest;
    };

    void add(std::string_view key, Timestamp commit);

    const std::size_t max_keys_;
    std::atomic<bool> is_on_{false};
    std::atomic<std::uint64_t> missed_{0};  // Newest commit that was not fully recorded.
    mutable std::mutex mutex_;
    Timestamp forgotten_;
    std::deque<Key> keys_;
    std::map<std::string, Range, std::less<>> ranges_;  // keyed by index ID prefix
    std::deque<StateChange> states_;
};

}  // namespace aerolith
