#include "txn/group_leader/group_leader.h"

namespace aerolith {

// A commit in several groups is acknowledged while it is still pending here, at a timestamp that this group does not
// know yet. Once it is resolved, `newest_` covers it. A key has at most one pending write.
Result<ReadCurrentRow::Answer> GroupLeader::serve(const ReadCurrentRow& request,
                                                  CancelToken& cancel) {
    const ReadCurrentRow::Answer unanswered;
    const Deadline deadline = Deadline::after(kGroupWaitSlice);
    ReadGroupRows row{{RowReadKind::kRow, {}, {}, KeySpan::of_key(request.key)}};
    Lock lock(mutex_);
    if (!owns(row.read)) return unanswered;
    const PendingCommitPtr writer =
        guards(GroupGuard::kPointReadWait) ? pending_.writer_of(request.key) : nullptr;
    while (writer && writer == pending_.writer_of(request.key))
        if (!await(lock, *writer, deadline, cancel) || ended_) return unanswered;
    const OracleTime snapshot{std::max(newest_.timestamp, request.seen), newest_.system};
    lock.unlock();

    row.read.at = row.read.seen = snapshot.timestamp;
    Result<ReadGroupRows::Answer> read = serve(row, cancel);
    // Only the gateway can protect a snapshot from garbage collection, and it has not done so yet.
    if (!read.ok() && read.error().state() != SqlState::kSnapshotTooOld) return read.take_error();
    if (!read.ok() || !read->rows) return unanswered;
    ReadCurrentRow::Answer answer{snapshot, {}};
    if (read->rows->found) answer.row = std::move(read->rows->row);
    return answer;
}

}  // namespace aerolith
