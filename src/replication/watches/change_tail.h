#pragma once

#include <deque>
#include <list>
#include <mutex>

#include "replication/watches/table_changes.h"
#include "replication/watches/watch_slot.h"

namespace aerolith {

/// Serves the changes of watched tables at any retained position. One shared reader keeps the newest changes in a
/// bounded cache; older ones are read from the store. Thread-safe, but only one fiber may call advance().
class ChangeTail {
  public:
    /// The cache has all changes of a table after `start`, and none after `newest`.
    struct Extent {
        ChangePosition start, newest;
    };

    explicit ChangeTail(const WatchSlot& slot) : slot_(slot) {}

    /// Reads one batch into the cache, which keeps only `tables`. Returns whether extents() has changed in a way that
    /// gives watchers more to read. After an error, the next call restarts at the end of the stream.
    Result<bool> advance(const std::set<Oid>& tables);
    /// Returns the extent of each cached table.
    std::map<Oid, Extent> extents();
    /// Returns the first changes of `table` after `start`. Fails with 72000 if they are no longer retained.
    Result<WatchedChangeBatch> read(Oid table, ChangePosition start);

  private:
    struct Cached {
        ChangePosition start;
        std::deque<WatchedChangePtr> changes = {};
        std::size_t bytes = 0;
    };

    void evict();
    void extend_backwards(Oid table, ChangePosition start, const WatchedChangeBatch& batch);
    Result<WatchedChangeBatch> read_stored(Oid table, ChangePosition start);

    const WatchSlot& slot_;
    std::unique_ptr<WatchedChangeReader> shared_reader_;
    std::mutex mutex_;
    std::map<Oid, Cached> cached_;
    ChangePosition end_;
    /// Readers of lagging watchers, kept because a new reader must load a catalog and skip part of a transaction.
    std::list<std::unique_ptr<WatchedChangeReader>> idle_readers_;
};

}  // namespace aerolith
