#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "cluster/replica/replica.h"
#include "common/result.h"
#include "txn/commit/commit_manager.h"
#include "txn/commit/prepared_locks.h"
#include "txn/commit/recent_commits.h"
#include "txn/commit/running_transactions.h"
#include "txn/commit/timestamp.h"
#include "txn/commit/undecided_commits.h"

namespace aerolith {

class XidRegistry;
struct ProposedXids;

/// Orders commits. Assigning the timestamp, checking serializability and proposing the log entry form one atomic step.
/// Thread-safe.
class CommitPipeline final : public CommitManager {
  public:
    /// `recovered` is the highest timestamp used before this pipeline was created. `prepared` holds the locks of
    /// previously prepared transactions.
    CommitPipeline(Replica& replica, Clock& clock, Timestamp recovered, LockTable& locks,
                   PreparedLocks& prepared)
        : replica_(replica),
          clock_(clock),
          oracle_(clock, recovered),
          prepared_(prepared),
          locks_(locks),
          undecided_(locks) {}

    Status commit(LockOwner& owner, CommitRequest request) override;
    std::size_t large_commit_bytes() const override { return large_commit_bytes_; }
    /// Makes commits larger than `bytes` write their rows directly as table files instead of to the log
    /// (commit_through_files()). REQUIRES: single-node mode, and no transaction has started yet.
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
    Status advance_past(Timestamp timestamp, CancelToken&) override {
        return advance_past(timestamp);
    }
    Status advance_past(Timestamp timestamp);
    /// Acts as the timestamp oracle of commit groups: returns the last of `count` new, consecutive timestamps. On return,
    /// this pipeline's earlier commits are decided, and the log keeps later leaders from using the timestamps.
    /// Stops waiting for the log, and fails, once `ended` is set.
    Result<Timestamp> issue_timestamps(std::uint32_t count, const std::atomic<bool>& ended,
                                       CancelToken& cancel);
    struct NewestTimestamp {
        Timestamp timestamp;
        bool is_final = false;  ///< a later one is issued only after a new log entry
    };
    /// Returns the newest timestamp that was issued, with the guarantees of issue_timestamps(). Returns nullopt if those
    /// would need a log entry.
    std::optional<NewestTimestamp> newest_timestamp();

    Result<Timestamp> begin_serializable(LockOwner&, CancelToken&) override {
        return begin_serializable();
    }
    Result<Timestamp> begin_serializable();
    void end_serializable(LockOwner&, Timestamp snapshot) override { end_serializable(snapshot); }
    void end_serializable(Timestamp snapshot);

    /// Enables begin_ssi(). REQUIRES: this pipeline orders all serializable commits, and none has started yet.
    void enable_ssi() { uses_ssi_ = true; }
    bool uses_ssi() const override { return uses_ssi_; }
    Result<std::unique_ptr<SsiTransaction>> begin_ssi(LockOwner& owner, SsiMode mode,
                                                      ReadSpans& reads,
                                                      CancelToken& cancel) override;

    /// Orders a serializable commit that only commit groups log, and returns its timestamp. Fails with 40001 if it fits no
    /// serial order. Otherwise it counts as committed, which at worst aborts other transactions needlessly. Reads
    /// `snapshot`, `read_spans` and `written` of the request.
    Result<Timestamp> certify(const LockOwner& owner, const CommitRequest& request);

    /// Reports the timestamp of each commit to `xids`. REQUIRES: no transaction has started yet.
    void report_commits_to(XidRegistry& xids) { xids_ = &xids; }

    std::uint64_t commits() const override { return commits_.load(std::memory_order_relaxed); }

  private:
    class Tracked;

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
    /// Returns the reads and writes to record for a commit; `writes` is null if it needs no record. `inner` is the
    /// offset of the entry's WriteTransaction. REQUIRES: mutex_ is held.
    Result<RecentCommits::Ended> footprint_of(const CommitRequest& request,
                                              std::size_t inner) const;
    /// Returns the snapshot for a serializable transaction that begins now. REQUIRES: mutex_ is held.
    Timestamp serializable_snapshot() const { return std::max(visible(), last_certified_); }
    bool recording();
    void discard_old();

    // serializable_checks.cpp
    /// Like begin_serializable(), but waits until the snapshot is safe (see SsiTransaction::is_safe()).
    Result<Timestamp> begin_deferrable(LockOwner& owner, CancelToken& cancel);
    /// Runs RecentCommits::check(), and also checks that the writes invalidate no running reader. REQUIRES: mutex_ is held.
    Result<std::optional<Timestamp>> check_dependencies(const LockOwner& owner,
                                                        RecentCommits::Candidate candidate);
    /// Runs check_dependencies() for a commit, and also checks that it invalidates no prepared transaction. The
    /// transaction no longer counts as running afterwards. REQUIRES: mutex_ is held.
    Result<std::optional<Timestamp>> check_serializable(const LockOwner& owner,
                                                        const CommitRequest& request,
                                                        const WrittenKeys& writes);

    Replica& replica_;
    Clock& clock_;
    mutable std::mutex mutex_;
    TimestampOracle oracle_;
    PreparedLocks& prepared_;
    LockTable& locks_;
    std::multiset<Timestamp> serializable_;
    std::int64_t record_until_ = 0;
    Timestamp recorded_from_;  // commits up to this timestamp were not recorded
    RecentCommits recent_;
    bool uses_ssi_ = false;
    MvccStore* store_ = nullptr;
    std::size_t large_commit_bytes_ = SIZE_MAX;
    std::atomic<std::uint64_t> commits_{0};
    RunningTransactions running_;
    Timestamp last_certified_;
    XidRegistry* xids_ = nullptr;
    // For issue_timestamps()
    Timestamp last_commit_, decided_through_;
    Timestamp reserved_, reserving_;  // the logged and the proposed high-water mark
    std::int64_t issued_at_ = 0;      // monotonic nanoseconds
    UndecidedCommits undecided_;      // last, because its callbacks use the other members
};

}  // namespace aerolith
