#include "txn/commit/commit_pipeline.h"

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/commit_parts.h"
#include "cluster/commands/commit_staged.h"
#include "cluster/commands/timestamp_advance.h"
#include "cluster/commands/write_transaction.h"
#include "common/mutex_held.h"
#include "common/node_owned.h"
#include "runtime/failpoint.h"
#include "runtime/statement_cancel.h"
#include "storage/spill/spill_space.h"
#include "txn/commit/commit_errors.h"
#include "txn/commit/read_spans.h"
#include "txn/commit/written_keys.h"
#include "txn/commit/xid_registry.h"

namespace aerolith {

namespace {

/// Returns the offset of the WriteTransaction within a commit's entry.
Result<std::size_t> inner_at(std::string_view entry) {
    std::string_view inner = TRY(without_origin(entry));
    if (load_little<CommandKind>(inner.data()) == CommandKind::kCommitParts) {
        ByteReader body(inner.substr(sizeof(CommandKind)));
        inner = TRY(decode_body<CommitParts>(body)).inner;
    } else if (load_little<CommandKind>(inner.data()) == CommandKind::kCommitStaged) {
        ByteReader body(inner.substr(sizeof(CommandKind)));
        inner = TRY(CommitStaged::decode(body)).inner;
    }
    return static_cast<std::size_t>(inner.data() - entry.data());
}

/// Returns the keys that the request writes. `inner` is the offset of the entry's WriteTransaction.
std::shared_ptr<const WrittenKeys> written_by(const CommitRequest& request, std::size_t inner) {
    if (request.written) return request.written;
    auto keys = std::make_shared<WrittenKeys>();
    const Result<std::string_view> writes =
        writes_of(std::string_view(request.entry).substr(inner));
    if (!writes.ok()) return keys;
    (void)for_each_write(*writes, [&](WriteEffect, std::string_view key, std::string_view) {
        keys->add(key);
        return Status();
    });
    return keys;
}

/// Returns the key ranges of the indexes that an encoded WriteTransaction drops.
Result<std::vector<WrittenKeys::Span>> dropped_by(std::string_view transaction) {
    ByteReader body(transaction.substr(sizeof(CommandKind)));
    std::vector<WrittenKeys::Span> spans;
    for (ByteReader ids(TRY(WriteTransaction::decode(body)).dropped_indexes); !ids.at_end();) {
        std::string prefix;
        append_big(prefix, TRY(ids.get<std::uint32_t>()));
        spans.push_back({prefix, prefix + std::string(64, '\xff')});
    }
    return spans;
}

/// Commits a large transaction (CommitRequest::large_writes) in single-node mode. The rows are written as table files
/// while other transactions commit, and the log entry only names the files. The rows are thus written only once, and
/// applying the entry takes milliseconds. Can be cancelled until the entry is proposed.
Status commit_through_files(LockOwner& owner, CommitRequest request, MvccStore& store,
                            CommitPipeline& pipeline) {
    constexpr std::size_t kBytesPerPause = 64u << 10;
    const Pause pause = yielding_pause(request.cancel);
    const auto keys = std::make_shared<WrittenKeys>();
    TRY(for_each_key(request.entry, [&](std::string_view key) { keys->add(key); }));
    StagedCommitWriter writer(store);
    std::size_t bytes = 0;
    TRY(std::exchange(request.large_writes, nullptr)([&](const EncodedWrite& write) -> Status {
        keys->add(write.key);
        TRY(writer.add(write.effect, write.key, write.row));
        if ((bytes += write.key.size() + write.row.size()) < kBytesPerPause) return {};
        bytes = 0;
        return pause();
    }));
    const CommitStaged command{TRY(writer.finish()), request.entry};
    Status result = failpoint("commit.staged", *request.cancel);
    request.entry = encode_entry(command);
    request.written = keys;
    if (result.ok()) {
        Result<Timestamp> committed = pipeline.commit_entry(owner, std::move(request));
        if (!committed.ok()) result = committed.take_error();
    }
    // An entry whose outcome is unknown may still be applied. The next start removes unused files.
    if (!result.ok() && result.error().state() != SqlState::kTransactionResolutionUnknown &&
        result.error().state() != SqlState::kStatementCompletionUnknown)
        store.engine().discard_staging(command.staged.id);
    return result;
}

}  // namespace

Status CommitPipeline::commit(LockOwner& owner, CommitRequest request) {
    if (request.large_writes)
        return commit_through_files(owner, std::move(request), *store_, *this);
    TRY(commit_entry(owner, std::move(request)));
    return {};
}

Result<Timestamp> CommitPipeline::commit_entry(LockOwner& owner, CommitRequest request) {
    std::optional<std::string> prepares, ends;
    if (request.prepares) prepares = request.prepares->key();
    if (!request.ends_prepared.empty()) ends = request.ends_prepared;
    if (prepares) TRY(prepared_.keep(*request.prepares));
    const NodeOwned log_and_recent_commits;
    ProposedXids ids;
    Result<Proposed> proposed = order_and_propose(owner, request, ids);
    if (proposed.ok() && request.lends_thread) replica_.lend_thread();
    std::optional<Status> outcome =
        proposed.ok()
            ? proposed->proposal.await(request.cancel ? *request.cancel : statement_cancel_token())
            : Status(proposed.take_error());
    if (!outcome) {
        undecided_.adopt(proposed->proposal, owner,
                         [this, prepares, ends, ids, kept = request.kept_until_decided](
                             const Status& late) { finish_commit(late, prepares, ends, ids); });
        return commit_wait_cancelled();
    }
    finish_commit(*outcome, prepares, ends, ids);
    TRY(std::move(*outcome));
    return proposed->commit;
}

void CommitPipeline::finish_commit(const Status& outcome,
                                   const std::optional<std::string>& prepares,
                                   const std::optional<std::string>& ends,
                                   const ProposedXids& ids) {
    if (xids_) xids_->finish_commit(ids, outcome.ok());
    if (prepares && !outcome.ok()) prepared_.release(*prepares);
    if (ends && outcome.ok()) prepared_.release(*ends);
    if (outcome.ok()) commits_.fetch_add(1, std::memory_order_relaxed);
}

Result<CommitPipeline::Proposed> CommitPipeline::order_and_propose(const LockOwner& owner,
                                                                   CommitRequest& request,
                                                                   ProposedXids& ids) {
    const std::size_t inner = TRY(inner_at(request.entry));
    std::lock_guard lock(mutex_);
    // A faulty leader can use up the timestamps. One that wrapped around would be evidence against this leader.
    if (oracle_.last().value == UINT64_MAX) [[unlikely]]
        return Error(SqlState::kProgramLimitExceeded,
                     "could not commit: no commit timestamps are left")
            .hint("Move the data to a new cluster with pg_dump.");
    RecentCommits::Ended ended;
    if (recording() || request.read_spans) ended = TRY(footprint_of(request, inner));
    if (request.read_spans)
        ended.overwritten_at = TRY(check_serializable(owner, request, *ended.writes));
    DEBUG_ASSERT(oracle_.last() >= last_commit_);
    const Timestamp commit = ended.at = ended.horizon = last_commit_ = oracle_.next();
    WriteTransactionBuilder::set_timestamp(request.entry, commit, inner);
    if (ended.writes) {
        recent_.add(std::move(ended));
        discard_old();
    }
    if (xids_) ids = xids_->note_commit(owner, commit, request.prepares != nullptr);
    const ProposeOptions options{
        .sync = request.sync, .quiet = request.quiet, .lends_thread = request.lends_thread};
    return Proposed{commit, PendingProposal(replica_, std::move(request.entry), options)};
}

Result<RecentCommits::Ended> CommitPipeline::footprint_of(const CommitRequest& request,
                                                          std::size_t inner) const {
    DEBUG_ASSERT(is_held(mutex_));
    RecentCommits::Ended ended;
    // As in PostgreSQL, SSI ignores the rows written at lower isolation levels.
    if (!uses_ssi_ || request.read_spans || !request.ends_prepared.empty())
        ended.writes = written_by(request, inner);
    if (!uses_ssi_) return ended;
    auto spans = TRY(dropped_by(std::string_view(request.entry).substr(inner)));
    // A prepared transaction's read set is discarded with its locks, and later writers do not touch the keys that
    // were read in a dropped index. In both cases, assume that everything was read.
    if (!request.ends_prepared.empty() ||
        (!spans.empty() && recent_.has_reader_of(WrittenKeys(spans))))
        ended.reads = RecentCommits::all_keys();
    else if (request.read_spans)
        ended.reads = request.read_spans->settled_copy();
    if (spans.empty()) return ended;
    // For a reader of the old rows, a rewrite or TRUNCATE stands in for all later writers of the table.
    if (ended.writes)
        spans.insert(spans.end(), ended.writes->spans().begin(), ended.writes->spans().end());
    ended.writes = std::make_shared<WrittenKeys>(std::move(spans));
    return ended;
}

bool CommitPipeline::recording() {
    DEBUG_ASSERT(is_held(mutex_));
    if (record_until_ == 0) return false;
    if (!serializable_.empty() || clock_.monotonic_nanos() < record_until_) return true;
    record_until_ = 0;
    recent_.clear();
    return false;
}

/// Drops the recorded commits that no transaction needs. Future snapshots are at or above serializable_snapshot().
void CommitPipeline::discard_old() {
    DEBUG_ASSERT(is_held(mutex_));
    Timestamp needed = serializable_snapshot();
    if (!serializable_.empty()) needed = std::min(needed, *serializable_.begin());
    recent_.discard_up_to(needed);
}

Status CommitPipeline::close(Timestamp timestamp) {
    if (timestamp > visible() && timestamp.wall_micros() > clock_.wall_micros())
        return Error(SqlState::kInvalidParameterValue, "cannot read at a timestamp in the future");
    return advance_past(timestamp);
}

Status CommitPipeline::advance_past(Timestamp timestamp) {
    if (timestamp <= visible()) return {};
    std::unique_lock lock(mutex_);
    oracle_.advance_to(timestamp);
    PendingProposal advance(replica_, encode_entry(TimestampAdvance{oracle_.last()}));
    lock.unlock();
    return advance.await_or_fail(statement_cancel_token());
}

Result<Timestamp> CommitPipeline::begin_serializable() {
    bool wait_for_applied = false;
    Timestamp last;
    {
        std::lock_guard lock(mutex_);
        if (!recording()) {
            record_until_ = clock_.monotonic_nanos() + kLingerNanos;
            recorded_from_ = last_commit_;
        } else if (const Timestamp snapshot = serializable_snapshot(); snapshot >= recorded_from_) {
            serializable_.insert(snapshot);
            return snapshot;
        }
        last = recorded_from_;
        wait_for_applied = last > visible();
        serializable_.insert(last);  // keeps recording enabled
    }
    // In-flight commits were not recorded, so the snapshot must include them.
    if (wait_for_applied) {
        Status closed = replica_.propose_and_wait(encode_entry(TimestampAdvance{last}));
        if (!closed.ok()) {
            end_serializable(last);
            return closed.take_error();
        }
    }
    std::lock_guard lock(mutex_);
    serializable_.erase(serializable_.find(last));
    Timestamp snapshot = serializable_snapshot();
    serializable_.insert(snapshot);
    return snapshot;
}

void CommitPipeline::end_serializable(Timestamp snapshot) {
    std::lock_guard lock(mutex_);
    DEBUG_ASSERT(serializable_.contains(snapshot));
    serializable_.erase(serializable_.find(snapshot));
    if (serializable_.empty()) record_until_ = clock_.monotonic_nanos() + kLingerNanos;
    discard_old();
}

}  // namespace aerolith
