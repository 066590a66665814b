#pragma once

#include "replication/stream/change_stream.h"
#include "txn/journal/journals.h"

namespace aerolith {

/// Returns whether a slot exists only while its lock is held: it is temporary, or its creation has not finished.
inline bool needs_holder(const SlotState& slot) {
    return slot.definition.temporary || slot.consistent == Timestamp();
}

/// Bounds the disk space of the change stream, on a background thread. Every node compacts consumed changes. The leader
/// also invalidates slots above max_slot_wal_keep_size, and drops those that have lost a holder they need.
class SlotMaintenance {
  public:
    explicit SlotMaintenance(const ChangeStreamHost& host);
    ~SlotMaintenance();

  private:
    Status run();
    Status drop_if_abandoned(std::string_view name);
    Status enforce_limit(const SlotState& seen);
    Status reclaim(std::int64_t retained_bytes);

    const ChangeStreamHost& host_;
    std::mutex mutex_;                     // guards the pointer cancel_
    std::unique_ptr<CancelToken> cancel_;  // of one run, because losing a lock cancels it for good
    std::atomic<bool> stopping_{false};
    std::int64_t garbage_bytes_ = 0;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
