#pragma once

#include <map>
#include <mutex>

#include "cluster/state/recovery_point.h"
#include "runtime/scheduler.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Advances this node's RecoveryPoint, and keeps the GC horizon below it. See
/// docs/internals/salvage.md. Thread-safe.
class RecoveryPointTracker {
  public:
    RecoveryPointTracker(Disk& disk, const std::string& data_directory)
        : file_(disk, data_directory), point_(file_.read().value_or(RecoveryPoint())) {}

    /// REQUIRES: the GC horizon has not been advanced yet, and `transactions` lives until stop().
    void start(TransactionManager& transactions, Scheduler& scheduler);
    /// Saves a last point.
    void stop();
    /// Discards the point. Must precede the installation of a snapshot of the system group, which may lack its history.
    Status invalidate();

    /// Returns the newest snapshot at which the groups of the point can be read without their leaders. Returns the
    /// visible timestamp if there is none.
    Timestamp local_snapshot(CancelToken& cancel);

  private:
    RecoveryPoint point();
    void set_point(RecoveryPoint point);
    /// Makes a point of an earlier process readable, if the store has reached it.
    static void resume(CommitGroups& groups, const RecoveryPoint& saved);
    RecoveryPoint next_point(CommitGroups& groups, const RecoveryPoint& previous);
    void advance();

    const RecoveryPointFile file_;
    TransactionManager* transactions_ = nullptr;
    std::unique_ptr<SessionSlot> history_;  // holds back the GC horizon
    Timestamp stored_at_start_;  // of the point in the store; 0 unless it was behind the file

    std::mutex file_mutex_;  // also protects the next two members
    Timestamp last_visible_;
    std::map<GroupId, int> stalled_rounds_;

    std::mutex point_mutex_;
    RecoveryPoint point_;  // the timestamp is 0 if there is none
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
