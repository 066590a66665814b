#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "cluster/replica.h"
#include "common/result.h"
#include "txn/commit_manager.h"
#include "txn/prepared/prepared_locks.h"
#include "txn/recent_commits.h"
#include "txn/timestamp.h"
#include "txn/undecided_commits.h"

namespace aerolith {

/// Gives commits their order: a timestamp, the serializable check and the place in the log are one
/// step. Thread-safe.
class CommitPipeline final : public CommitManager, ReadJudge {
  public:
    /// `prepared`: has the locks of those that were prepared before.
    CommitPipeline(Replica& replica, Clock& clock, Timestamp recovered, LockTable& locks,
                   PreparedLocks& prepared)
        : replica_(replica),
          clock_(clock),
          oracle_(clock, recovered),
          prepared_(prepared),
          undecided_(locks) {}

    Status commit(LockOwner& owner, CommitRequest request) override;
    std::size_t large_commit_bytes() const override { return large_commit_bytes_; }
    /// Has commits of more than `bytes` go through table files (large_commit.h). Only for single-node mode,
    /// and before the first transaction.
    void stage_large_commits(MvccStore& store, std::size_t bytes) {
        store_ = &store;
        large_commit_bytes_ = bytes;
    }
    /// Returns the commit's timestamp. The entry may also be an OriginatedCommand or a CheckedCommit
    /// with such an entry in it. Returns 40003 if PendingProposal::await() gives up; the locks of
    /// `owner` then stay held until the entry is decided, even if the caller releases them.
    Result<Timestamp> commit_entry(LockOwner& owner, CommitRequest request);

    /// The entry goes into the log after everything proposed before; waits until it has been
    /// applied.
    Status propose(std::string entry) { return replica_.propose_and_wait(std::move(entry)); }

    Result<Timestamp> snapshot(CancelToken&) override { return visible(); }
    Timestamp visible() const override { return replica_.visible(); }
    std::optional<Timestamp> recent() const override { return visible(); }

    Status close(Timestamp timestamp, CancelToken&) override { return close(timestamp); }
    Status close(Timestamp timestamp);

    Result<Timestamp> begin_serializable(LockOwner&, CancelToken&) override {
        return begin_serializable();
    }
    Result<Timestamp> begin_serializable();
    void end_serializable(LockOwner&, Timestamp snapshot) override { end_serializable(snapshot); }
    void end_serializable(Timestamp snapshot);

    /// Before the first transaction, on a node on its own.
    void judge_reads() { judges_reads_ = true; }
    ReadJudge* read_judge() override { return judges_reads_ ? this : nullptr; }

    std::uint64_t commits() const override { return commits_.load(std::memory_order_relaxed); }

  private:
    Result<Timestamp> begin_deferrable(const std::function<Status()>& outwait_writers) override;
    Status commit_reads(Timestamp snapshot, const ReadSpans& reads) override;
    Result<bool> foresee(Timestamp snapshot, const ReadSpans& reads,
                         const WrittenKeys* writes) override;

    /// Keys are remembered a while longer, so that the next serializable transaction need not wait
    /// for a quiet log.
    static constexpr std::int64_t kLingerNanos = 1'000'000'000;

    struct Proposed {
        Timestamp commit;
        PendingProposal proposal;
    };
    Result<Proposed> put_in_order(CommitRequest& request);
    /// The arguments after `outcome` are ids of prepared transactions, or `nullopt`.
    void finish_commit(const Status& outcome, const std::optional<std::string>& prepares,
                       const std::optional<std::string>& ends);
    bool recording();
    void forget_old();
    /// Also that what has been prepared stays as true. See RecentCommits::check().
    Result<std::optional<Timestamp>> check_serializable(const CommitRequest& request,
                                                        const WrittenKeys& writes) const;

    Replica& replica_;
    Clock& clock_;
    std::mutex mutex_;
    TimestampOracle oracle_;
    PreparedLocks& prepared_;
    std::multiset<Timestamp> serializable_;
    std::int64_t record_until_ = 0;
    Timestamp recorded_from_;  // what was committed up to here is not remembered
    RecentCommits recent_;
    bool judges_reads_ = false;
    MvccStore* store_ = nullptr;
    std::size_t large_commit_bytes_ = SIZE_MAX;
    std::atomic<std::uint64_t> commits_{0};
    UndecidedCommits undecided_;  // last, because its callbacks use the other members
};

}  // namespace aerolith
