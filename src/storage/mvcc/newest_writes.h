#pragma once

#include <array>
#include <atomic>

#include "storage/cache/index_summary.h"
#include "storage/timestamp.h"

namespace aerolith {

/// Tracks an upper bound on the newest commit timestamp of each index. It lets a writer skip looking up each row that
/// it locks if only other tables have changed since its snapshot. Several indexes may share one bound. Thread-safe.
class NewestWrites {
  public:
    /// Returns false only if no commit after `snapshot` has written to the key's index.
    bool may_have_changed(std::string_view key, Timestamp snapshot) const {
        return known_since_.load() > snapshot.value ||
               newest_[slot_of(key)].load() > snapshot.value;
    }
    /// Returns false only if no commit after `snapshot` has deleted a row of the key's index, or changed a row's key.
    bool may_have_removed(std::string_view key, Timestamp snapshot) const {
        return known_since_.load() > snapshot.value ||
               newest_removal_[slot_of(key)].load() > snapshot.value;
    }

    /// Records that `commit` writes `key`. The thread that applies the log must call this before the write reaches the
    /// store.
    void note(std::string_view key, Timestamp commit) {
        if (known_since_.load(std::memory_order_relaxed) == kUnknown)
            known_since_.store(commit.value);
        std::atomic<std::uint64_t>& newest = newest_[slot_of(key)];
        if (newest.load(std::memory_order_relaxed) < commit.value) newest.store(commit.value);
    }
    /// Records, after note(), that the write may remove the row from `key`.
    void note_removal(std::string_view key, Timestamp commit) {
        std::atomic<std::uint64_t>& newest = newest_removal_[slot_of(key)];
        if (newest.load(std::memory_order_relaxed) < commit.value) newest.store(commit.value);
    }
    /// Must be called when rows are added other than by a commit. may_have_changed() then returns true for every
    /// snapshot older than the next commit.
    void invalidate() { known_since_.store(kUnknown); }
    /// Makes all queries return true from now on.
    void disable() {
        for (std::size_t slot = 0; slot < kSlots; ++slot)
            newest_[slot] = newest_removal_[slot] = kUnknown;
    }

  private:
    static constexpr std::uint64_t kUnknown = UINT64_MAX;
    static constexpr std::size_t kSlots = 1021;
    static std::size_t slot_of(std::string_view key) { return index_of_key(key) % kSlots; }

    std::atomic<std::uint64_t> known_since_{kUnknown};
    std::array<std::atomic<std::uint64_t>, kSlots> newest_{}, newest_removal_{};
};

}  // namespace aerolith
