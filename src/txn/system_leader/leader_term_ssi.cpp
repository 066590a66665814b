// The leader's handlers for serializable snapshot isolation. gateway_ssi.cpp sends the requests.
#include "txn/protocol/group_messages.h"
#include "txn/system_leader/leader_term.h"

namespace aerolith {

std::string LeaderTerm::take(RaftNode from, const BeginSsiRequest& request, CancelToken& cancel) {
    if (request.mode > SsiMode::kDeferrable) return failure(FieldReader::corrupt());
    return for_session(from, request.session, [&](LeaderSession& session) {
        sessions_.end_serializable(session);
        // This comes first, so that the tracked snapshot includes all serializable commits up to `issued`.
        const Result<OracleTime> issued =
            uses_commit_groups() ? issue_timestamps(1, cancel) : Result<OracleTime>(OracleTime());
        if (!issued.ok()) return failure(issued.error());
        auto ssi = std::make_unique<LeaderSession::Ssi>();
        auto begun = commits_.begin_ssi(session.owner, request.mode, ssi->reads, cancel);
        if (!begun.ok()) {
            locks_.release_after(session.owner, session.acquired.size());
            return failure(begun.error());
        }
        if (request.mode == SsiMode::kReadWrite) session.record_acquisition(request.number);
        ssi->begun_by = session.transaction_number = request.number;
        ssi->transaction = std::move(*begun);
        const Timestamp snapshot = ssi->transaction->snapshot();
        BeginSsiAnswer answer{snapshot, ssi->transaction->is_safe(), *issued};
        session.serializable = answer.snapshot;
        session.ssi = std::move(ssi);
        if (request.mode == SsiMode::kDeferrable) sessions_.end_serializable(session);
        // A commit that was certified meanwhile can follow one of this group that is not yet applied.
        const bool is_undecided = snapshot > std::max(issued->timestamp, commits_.visible());
        if (is_undecided && !issue_timestamps(1, cancel).ok()) return stale();
        const std::optional<Timestamp> system = latest(cancel);
        if (!system) return stale();
        answer.read_at.raise({snapshot, *system});
        return done(answer);
    });
}

Timestamp LeaderTerm::certify(std::string_view encoded) {
    const Result<Certification> request = decode_fields<Certification>(encoded);
    const LeaderSessionPtr session =
        request.ok() ? sessions_.find(request->gateway, request->session) : nullptr;
    // A late request can find its session in a lock wait, and other commits wait for the same reply.
    if (!session || !session->busy.try_lock_until(Deadline::after(4 * kGroupWaitSlice))) return {};
    const std::lock_guard busy(session->busy, std::adopt_lock);
    LeaderSession::Ssi* ssi = session->ssi.get();
    if (!ssi || ssi->begun_by != request->begun_by || std::exchange(ssi->is_certified, true))
        return {};
    ReadSpans reads;
    for (const ReadSpan& span : request->reads) reads.add(span.start, span.end);
    reads.settle();
    CommitRequest commit;
    commit.snapshot = ssi->transaction->snapshot();
    commit.read_spans = &reads;
    commit.written = std::make_shared<WrittenKeys>(request->writes);
    const Result<Timestamp> certified = commits_.certify(session->owner, commit);
    return certified.ok() ? *certified : Timestamp();
}

/// Returns SsiStepAnswer::is_overwritten.
static Result<bool> run_ssi_step(SsiTransaction& transaction, const SsiStepRequest& request) {
    switch (request.step) {
        case SsiStep::kQuickCheck:
        case SsiStep::kCompleteCheck:
            return transaction.check(
                request.writes.empty() ? nullptr : std::make_shared<WrittenKeys>(request.writes),
                request.step == SsiStep::kQuickCheck ? SsiEffort::kQuick : SsiEffort::kComplete);
        case SsiStep::kCommitReads:
            TRY(transaction.commit_reads());
            return false;
        case SsiStep::kWithdraw:
            transaction.withdraw();
            return false;
    }
    return FieldReader::corrupt();
}

// This needs no proof of leadership. A pivot for a reader has an older snapshot, so no later term can commit one.
std::string LeaderTerm::take(RaftNode from, const SsiStepRequest& request, CancelToken&) {
    const SsiStepAnswer unknown{.is_tracked = parts_.disabled_ssi_guard == SsiGuard::kLostTracking};
    const LeaderSessionPtr session = sessions_.find(from, request.session);
    if (!session) return done(unknown);
    const std::lock_guard busy(session->busy);
    LeaderSession::Ssi* ssi = session->ssi.get();
    if (!ssi || ssi->begun_by != request.begun_by) return done(unknown);
    if (parts_.disabled_ssi_guard != SsiGuard::kReportedReads)
        for (const ReadSpan& span : request.reads) ssi->reads.add(span.start, span.end);
    const Result<bool> is_overwritten = run_ssi_step(*ssi->transaction, request);
    if (!is_overwritten.ok()) return failure(is_overwritten.error());
    return done(SsiStepAnswer{true, ssi->transaction->is_safe(), *is_overwritten});
}

}  // namespace aerolith
