#pragma once

#include <map>
#include <mutex>

#include "storage/timestamp.h"
#include "txn/commit/read_spans.h"
#include "txn/commit/written_keys.h"

namespace aerolith {

/// The read sets of the running serializable transactions. They let a pivot (see RecentCommits) abort at its commit, in
/// place of a reader whose client already has the results. Thread-safe.
class RunningReaders {
  public:
    /// Registers `reads`, which may still grow and must stay valid until remove().
    void add(ReadSpans& reads, Timestamp snapshot) {
        const std::lock_guard lock(mutex_);
        snapshots_.emplace(&reads, snapshot);
    }
    void remove(ReadSpans& reads) {
        const std::lock_guard lock(mutex_);
        snapshots_.erase(&reads);
    }
    /// Returns whether a transaction whose snapshot includes `commit` has read one of `keys`.
    bool have_read(const WrittenKeys& keys, Timestamp commit) const {
        const std::lock_guard lock(mutex_);
        for (const auto& [reads, snapshot] : snapshots_)
            if (snapshot >= commit && keys.were_read_so_far(*reads)) return true;
        return false;
    }

  private:
    mutable std::mutex mutex_;
    std::map<ReadSpans*, Timestamp> snapshots_;
};

}  // namespace aerolith
