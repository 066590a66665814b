#pragma once

#include <atomic>
#include <map>
#include <mutex>

#include "runtime/disk.h"
#include "storage/timestamp.h"

namespace aerolith {

/// A timestamp for each index.
struct IndexHorizons {
    Timestamp general;                                ///< for the indexes without an exception
    std::map<std::uint32_t, Timestamp> exceptions{};  ///< by index ID
    bool operator==(const IndexHorizons&) const = default;

    Timestamp of(std::uint32_t index) const;
    /// Raises the timestamp of each index to at least that in `other`.
    void raise(const IndexHorizons& other);
    /// Lowers all timestamps to at most `limit`.
    void cap(Timestamp limit);

    /// Returns general(u64) { index(u32) timestamp(u64) }* crc32c(u32).
    std::string encode() const;
    /// Fails with XX001 if the bytes are corrupt.
    static Result<IndexHorizons> decode(std::string_view bytes);
};

/// Decides which row versions garbage collection may remove, and remembers across restarts which may be gone.
///
/// The *target* follows the snapshots and retention periods of this process. Compaction is durable at once, whereas
/// the inputs of the target can be lost in a crash. The target is therefore written to a file before the first removal
/// that relies on it. The next process *inherits* that horizon, which rejects reads but permits no removal. Thread-safe.
class GcHorizon {
  public:
    /// Inherits the horizon in the file, if that exists, and records later ones there. `disk` must outlive this object.
    /// Fails with XX001 if the file is corrupt. REQUIRES: no target has been set.
    Status open(Disk& disk, std::string path);
    /// Durably inherits the recorded() horizon of a node from which rows were copied.
    Status inherit(const IndexHorizons& source);

    /// Raises the general target. A lower value is ignored.
    void raise_target(Timestamp general);
    /// Replaces the targets of the indexes with their own retention. Call it before raise_target() passes any of them.
    void set_target_exceptions(std::map<std::uint32_t, Timestamp> exceptions);
    Timestamp target_of(std::uint32_t index) const;

    /// Returns the oldest snapshot at which an index without its own retention can be read.
    Timestamp general() const {
        return {std::max(general_target_.load(), general_inherited_.load())};
    }
    /// Returns the oldest snapshot at which the index can be read.
    Timestamp of(std::uint32_t index) const;
    /// Returns of() for all indexes.
    IndexHorizons all() const;

    /// Records that the rows of an index are about to be deleted, although snapshots below `dropped_at` may read them.
    /// The record is only in memory, and lasts until the target of the index reaches `dropped_at`.
    void note_purge(std::uint32_t index, Timestamp dropped_at);
    /// Returns whether note_purge() has removed the key from this snapshot.
    bool is_purged(std::string_view key, Timestamp snapshot) const {
        return snapshot.value < newest_purge_.load() && has_purge_above(key, snapshot);
    }

    /// Returns whether the caller may remove a version that no snapshot at or above `expiry` needs. Can block on the
    /// disk, and returns false while the file cannot be written.
    bool allow_removal(std::uint32_t index, Timestamp expiry);
    /// Returns the horizon that covers all removals so far.
    IndexHorizons recorded() const;

  private:
    bool has_purge_above(std::string_view key, Timestamp snapshot) const;
    bool is_recorded(std::uint32_t index, Timestamp expiry) const;
    Status record(IndexHorizons horizons);
    /// Updates the atomic copies. REQUIRES: mutex_ is held.
    void publish();

    Disk* disk_ = nullptr;  // without one, the horizon is only in memory
    std::string path_;
    std::mutex file_mutex_;                      // acquired before mutex_
    std::atomic<bool> has_write_failed_{false};  // since the last raise_target()

    mutable std::mutex mutex_;
    IndexHorizons target_, inherited_, recorded_;
    std::map<std::uint32_t, Timestamp> purges_;  // by index ID
    std::atomic<std::uint64_t> newest_purge_{0};
    // Without exceptions, reads and compactions need no lock.
    std::atomic<bool> has_exceptions_{false};
    std::atomic<std::uint64_t> general_target_{0}, general_inherited_{0}, general_recorded_{0};
};

}  // namespace aerolith
