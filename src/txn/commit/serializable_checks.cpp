// How the commit pipeline tracks and validates serializable transactions.
#include "cluster/commands/timestamp_advance.h"
#include "common/mutex_held.h"
#include "txn/commit/commit_pipeline.h"

namespace aerolith {

LockName serializable_writer_lock() {
    return {{LockClass::kObject, kSerializableWriters, 0},
            static_cast<std::uint8_t>(RelationLockMode::kRowExclusive)};
}

class CommitPipeline::Tracked final : public SsiTransaction {
  public:
    Tracked(CommitPipeline& pipeline, LockOwner& owner, SsiMode mode, ReadSpans& reads)
        : pipeline_(pipeline), owner_(owner), mode_(mode), reads_(reads) {}
    ~Tracked() override { withdraw(); }

    Status begin(CancelToken& cancel) {
        if (mode_ == SsiMode::kDeferrable) {
            snapshot_ = TRY(pipeline_.begin_deferrable(owner_, cancel));
            is_safe_ = true;
            return {};
        }
        const bool may_write = mode_ == SsiMode::kReadWrite;
        if (const LockName writer = serializable_writer_lock(); may_write)
            TRY(pipeline_.locks_.acquire(owner_, writer.tag(), writer.mode, WaitPolicy::kBlock,
                                         cancel));
        // Register a lower bound of the snapshot first, so that no newer snapshot is taken for safe meanwhile.
        std::unique_lock lock(pipeline_.mutex_);
        pipeline_.running_.add(owner_, {pipeline_.visible(), &reads_, may_write});
        lock.unlock();
        snapshot_ = TRY(pipeline_.begin_serializable());
        lock.lock();
        pipeline_.running_.find(owner_)->snapshot = snapshot_;
        decide_safety();
        return {};
    }

    Timestamp snapshot() const override { return snapshot_; }
    bool is_safe() const override { return is_safe_.value_or(false); }

    Result<bool> check(std::shared_ptr<const WrittenKeys> writes, SsiEffort effort) override {
        constexpr std::size_t kMaxQuickCommits = 64;
        reads_.settle();
        const std::lock_guard lock(pipeline_.mutex_);
        decide_safety();
        if (auto* entry = pipeline_.running_.find(owner_)) entry->writes = writes;
        if (effort == SsiEffort::kQuick &&
            pipeline_.recent_.count_after(snapshot_) > kMaxQuickCommits)
            return false;
        return TRY(pipeline_.check_dependencies(owner_, {snapshot_, reads_, writes.get(), true}))
            .has_value();
    }

    Status commit_reads() override {
        reads_.settle();
        const std::lock_guard lock(pipeline_.mutex_);
        const Timestamp now = std::max(pipeline_.last_commit_, pipeline_.last_certified_);
        pipeline_.running_.remove(owner_);
        decide_safety();
        if (!is_safe()) {
            TRY(pipeline_.recent_.check({snapshot_, reads_, nullptr, true}));
            pipeline_.recent_.add({now, nullptr, reads_.settled_copy(), snapshot_});
        }
        if (mode_ == SsiMode::kReadWrite) pipeline_.running_.note_reads(reads_, now);
        return {};
    }

    void withdraw() override {
        const std::lock_guard lock(pipeline_.mutex_);
        pipeline_.running_.remove(owner_);
    }

  private:
    /// Only a transaction with an older snapshot can be a pivot for a reader. REQUIRES: the pipeline's mutex is held.
    void decide_safety() {
        DEBUG_ASSERT(is_held(pipeline_.mutex_));
        if (!is_safe_.has_value() && !pipeline_.running_.has_older_than(snapshot_))
            is_safe_ = !pipeline_.recent_.has_pivot_for(snapshot_);
    }

    CommitPipeline& pipeline_;
    LockOwner& owner_;
    const SsiMode mode_;
    ReadSpans& reads_;
    Timestamp snapshot_;
    std::optional<bool> is_safe_;  // nullopt while older transactions are running
};

Result<std::unique_ptr<SsiTransaction>> CommitPipeline::begin_ssi(LockOwner& owner, SsiMode mode,
                                                                  ReadSpans& reads,
                                                                  CancelToken& cancel) {
    if (!uses_ssi_) return CommitManager::begin_ssi(owner, mode, reads, cancel);
    auto tracked = std::make_unique<Tracked>(*this, owner, mode, reads);
    TRY(tracked->begin(cancel));
    return std::unique_ptr<SsiTransaction>(std::move(tracked));
}

Result<Timestamp> CommitPipeline::begin_deferrable(LockOwner& owner, CancelToken& cancel) {
    for (;;) {
        const Timestamp snapshot = TRY(begin_serializable());
        Result<LockOutcome> waited = locks_.acquire(
            owner, serializable_writer_lock().tag(),
            static_cast<std::uint8_t>(RelationLockMode::kShare), WaitPolicy::kOutwait, cancel);
        std::unique_lock lock(mutex_);
        if (waited.ok() && !recent_.has_pivot_for(snapshot)) {
            // A writer can lose its lock to ROLLBACK TO SAVEPOINT. It must then abort instead of becoming a pivot.
            if (running_.has_older_than(snapshot))
                recent_.add({std::max(last_commit_, last_certified_), nullptr,
                             RecentCommits::all_keys(), snapshot});
            return snapshot;
        }
        const Timestamp last = oracle_.last();
        lock.unlock();
        end_serializable(snapshot);
        TRY(std::move(waited));
        // The pivot may not be applied yet. Wait for the log, so that the next snapshot includes it.
        TRY(PendingProposal(replica_, encode_entry(TimestampAdvance{last})).await_or_fail(cancel));
    }
}

Result<Timestamp> CommitPipeline::certify(const LockOwner& owner, const CommitRequest& request) {
    const std::lock_guard lock(mutex_);
    if (oracle_.last().value == UINT64_MAX) return no_serial_order();  // see issue_timestamps()
    const std::optional<Timestamp> overwritten_at =
        TRY(check_serializable(owner, request, *request.written));
    const Timestamp commit = last_certified_ = oracle_.next();
    recent_.add(
        {commit, request.written, request.read_spans->settled_copy(), commit, overwritten_at});
    discard_old();
    return commit;
}

Result<std::optional<Timestamp>> CommitPipeline::check_dependencies(
    const LockOwner& owner, RecentCommits::Candidate candidate) {
    DEBUG_ASSERT(is_held(mutex_));
    const RunningTransactions::Entry* entry = running_.find(owner);
    // Snapshots are declared safe on the assumption that only registered transactions become pivots.
    if (!entry) candidate.may_be_reordered = false;
    const std::optional<Timestamp> overwritten_at = TRY(recent_.check(candidate));
    if (entry && overwritten_at && candidate.writes &&
        running_.is_pivot(*entry, *candidate.writes, *overwritten_at, recent_))
        return no_serial_order();
    return overwritten_at;
}

Result<std::optional<Timestamp>> CommitPipeline::check_serializable(const LockOwner& owner,
                                                                    const CommitRequest& request,
                                                                    const WrittenKeys& writes) {
    DEBUG_ASSERT(is_held(mutex_) && request.read_spans);
    // A prepared transaction cannot abort and outlives this pipeline, so it must never become a pivot.
    Result<std::optional<Timestamp>> checked = check_dependencies(
        owner, {request.snapshot, *request.read_spans, &writes, !request.prepares});
    running_.remove(owner);
    if (!checked.ok() || prepared_.empty()) return checked;
    WrittenKeys to_come;
    if (request.prepares) {
        for (const std::string& key : request.prepares->writes) to_come.add(key);
    }
    if (prepared_.conflicts_with_prepared(*request.read_spans, request.prepares ? to_come : writes,
                                          request.prepares))
        return no_serial_order();
    return checked;
}

}  // namespace aerolith
