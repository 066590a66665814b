#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "cluster/replica/replica.h"
#include "common/result.h"
#include "txn/commit/commit_manager.h"
#include "txn/commit/recent_commits.h"
#include "txn/commit/running_readers.h"
#include "txn/commit/timestamp.h"
#include "txn/commit/undecided_commits.h"
#include "txn/prepared/prepared_locks.h"

namespace aerolith {

class XidRegistry;
struct ProposedXids;

/// Orders commits. Assigning the timestamp, checking serializability and proposing the log entry form one atomic step.
/// Thread-safe.
class CommitPipeline final : public CommitManager, SsiConflictTracker {
  public:
    /// `recovered` is the highest timestamp used before this pipeline was created. `prepared` holds the locks of
    /// previously prepared transactions.
    CommitPipeline(Replica& replica, Clock& clock, Timestamp recovered, LockTable& locks,
                   PreparedLocks& prepared)
        : replica_(replica),
          clock_(clock),
          oracle_(clock, recovered),
          prepared_(prepared),
          undecided_(locks) {}

    Status commit(LockOwner& owner, CommitRequest request) override;
    std::size_t large_commit_bytes() const override { return large_commit_bytes_; }
    /// Makes commits larger than `bytes` write their rows directly as table files instead of to the log
    /// (large_commit.h). REQUIRES: single-node mode, and no transaction has started yet.
    void stage_large_commits(MvccStore& store, std::size_t bytes) {
        store_ = &store;
        large_commit_bytes_ = bytes;
    }
    /// Commits the request and returns its timestamp. The entry may also be wrapped in an OriginatedCommand or a
    /// CheckedCommit. Returns 40003 if the wait ends before the outcome is known (see PendingProposal::await()); the
    /// locks of `owner` then stay held until the entry is decided, even if the caller releases them.
    Result<Timestamp> commit_entry(LockOwner& owner, CommitRequest request);

    /// Appends `entry` to the log after all earlier proposals, and waits until it has been applied.
    Status propose(std::string entry) { return replica_.propose_and_wait(std::move(entry)); }

    Result<Timestamp> snapshot(CancelToken&) override { return visible(); }
    Timestamp visible() const override { return replica_.visible(); }
    std::optional<Timestamp> recent() const override { return visible(); }

    Status close(Timestamp timestamp, CancelToken&) override { return close(timestamp); }
    Status close(Timestamp timestamp);
    /// Acts as the timestamp oracle of commit groups: returns the last of `count` new, consecutive timestamps. On return,
    /// this pipeline's earlier commits are decided, and the log keeps later leaders from using the timestamps.
    Result<Timestamp> issue_timestamps(std::uint32_t count, CancelToken& cancel);

    Result<Timestamp> begin_serializable(LockOwner&, CancelToken&) override {
        return begin_serializable();
    }
    Result<Timestamp> begin_serializable();
    void end_serializable(LockOwner&, Timestamp snapshot) override { end_serializable(snapshot); }
    void end_serializable(Timestamp snapshot);

    /// Enables tracking of read sets; see SsiConflictTracker. REQUIRES: single-node mode, and no transaction has started yet.
    void enable_ssi_tracking() { tracks_reads_ = true; }
    SsiConflictTracker* ssi_tracker() override { return tracks_reads_ ? this : nullptr; }

    /// Reports the timestamp of each commit to `xids`. REQUIRES: no transaction has started yet.
    void report_commits_to(XidRegistry& xids) { xids_ = &xids; }

    std::uint64_t commits() const override { return commits_.load(std::memory_order_relaxed); }

  private:
    Result<Timestamp> begin_deferrable(const std::function<Status()>& outwait_writers) override;
    Status commit_reads(Timestamp snapshot, const ReadSpans& reads) override;
    Result<bool> precheck(Timestamp snapshot, const ReadSpans& reads, const WrittenKeys* writes,
                          std::size_t max_commits) override;
    RunningReaders& running_readers() override { return running_readers_; }

    /// How long written keys are still recorded after the last serializable transaction has ended, so that the next one
    /// need not wait for in-flight commits to be applied.
    static constexpr std::int64_t kLingerNanos = 1'000'000'000;

    struct Proposed {
        Timestamp commit;
        PendingProposal proposal;
    };
    Result<Proposed> order_and_propose(const LockOwner& owner, CommitRequest& request,
                                       ProposedXids& ids);
    /// Counts the commit, and releases the locks of a prepared transaction if `outcome` requires it. `prepares` is the
    /// id of the transaction that the commit prepares, and `ends` the id of the prepared transaction that it ends;
    /// either may be nullopt. After a failure, corrects the states of `ids`.
    void finish_commit(const Status& outcome, const std::optional<std::string>& prepares,
                       const std::optional<std::string>& ends, const ProposedXids& ids);
    bool recording();
    void discard_old();
    /// Runs RecentCommits::check(), and also checks that the commit invalidates no running reader and no prepared
    /// transaction.
    Result<std::optional<Timestamp>> check_serializable(const CommitRequest& request,
                                                        const WrittenKeys& writes) const;

    Replica& replica_;
    Clock& clock_;
    std::mutex mutex_;
    TimestampOracle oracle_;
    PreparedLocks& prepared_;
    std::multiset<Timestamp> serializable_;
    std::int64_t record_until_ = 0;
    Timestamp recorded_from_;  // commits up to this timestamp were not recorded
    RecentCommits recent_;
    bool tracks_reads_ = false;
    MvccStore* store_ = nullptr;
    std::size_t large_commit_bytes_ = SIZE_MAX;
    std::atomic<std::uint64_t> commits_{0};
    RunningReaders running_readers_;
    XidRegistry* xids_ = nullptr;
    // For issue_timestamps()
    Timestamp last_commit_, decided_through_;
    Timestamp reserved_, reserving_;  // the logged and the proposed high-water mark
    UndecidedCommits undecided_;      // last, because its callbacks use the other members
};

}  // namespace aerolith
