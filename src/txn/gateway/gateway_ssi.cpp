// The gateway's side of serializable snapshot isolation: it reports each transaction's reads to the leader.
#include "txn/commit/read_spans.h"
#include "txn/gateway/gateway_commits.h"
#include "txn/protocol/leader_errors.h"
#include "txn/protocol/ssi_messages.h"

namespace aerolith {

namespace {

class RemoteSsiTransaction final : public SsiTransaction {
  public:
    struct Begun {
        std::uint64_t session = 0, number = 0;
        BeginSsiAnswer answer;
    };
    RemoteSsiTransaction(LeaderClient& client, const Begun& begun, ReadSpans& reads,
                         CancelToken& cancel)
        : client_(client),
          begun_(begun),
          reads_(reads),
          cancel_(cancel),
          is_safe_(begun.answer.is_safe) {}

    Timestamp snapshot() const override { return begun_.answer.read_at.timestamp; }
    bool is_safe() const override { return is_safe_; }

    Result<bool> check(std::shared_ptr<const WrittenKeys> writes, SsiEffort effort) override {
        const bool is_quick = effort == SsiEffort::kQuick;
        // With a safe snapshot, the reads matter only if a write follows, and ride on its report.
        if (is_quick && !writes && is_safe_) return false;
        SsiStepRequest request =
            request_for(is_quick ? SsiStep::kQuickCheck : SsiStep::kCompleteCheck);
        request.reads = unreported_reads();
        if (writes) request.writes = writes->spans();
        if (reads_.spans().empty() || (!writes && request.reads.empty())) return false;
        has_reported_ = true;
        const SsiStepAnswer answer = TRY(is_quick ? try_once(request, cancel_) : ask(request));
        if (!answer.is_tracked) return false;
        reported_ = reads_.spans();
        is_safe_ = is_safe_ || answer.is_safe;
        return answer.is_overwritten;
    }

    Status commit_reads() override {
        SsiStepRequest request = request_for(SsiStep::kCommitReads);
        if (is_safe_ || reads_.spans().empty()) {
            // The commit needs no check, but the leader must stop expecting writes.
            if (has_reported_) (void)try_once(request, cancel_);
            return {};
        }
        request.reads = unreported_reads();
        TRY(ask(request));
        return {};
    }

    // If this fails, the leader drops the reads together with the transaction's locks.
    void withdraw() override {
        if (!std::exchange(has_reported_, false)) return;
        SsiStepRequest request = request_for(SsiStep::kWithdraw);
        CancelToken never;
        (void)try_once(request, never);
    }

  private:
    SsiStepRequest request_for(SsiStep step) const {
        return {{}, begun_.session, begun_.number, step};
    }

    std::vector<ReadSpan> unreported_reads() {
        reads_.settle();
        std::vector<ReadSpan> spans;
        auto known = reported_.begin();
        for (const KeySpan& span : reads_.spans()) {
            while (known != reported_.end() && known->end < span.end) ++known;
            if (known == reported_.end() || known->start > span.start)
                spans.push_back({span.start, span.end});
        }
        return spans;
    }

    /// Waits for a leader's answer. Returns 40001 if that leader does not track the transaction.
    Result<SsiStepAnswer> ask(SsiStepRequest& request) {
        const Reply reply = TRY(client_.ask(request, cancel_));
        const auto answer = TRY(reply.as<SsiStepAnswer>());
        if (answer.is_tracked) return answer;
        return locks_lost_error().detail("The leader has no record of the transaction's reads.");
    }

    /// Returns an answer without `is_tracked` if no leader replies in time.
    Result<SsiStepAnswer> try_once(SsiStepRequest& request, CancelToken& cancel) {
        const Leadership leader = client_.current();
        if (leader.leader == 0) return SsiStepAnswer();
        request.head = client_.head(leader);
        const auto timeout = request.step == SsiStep::kWithdraw ? client_.timeouts().release
                                                                : client_.timeouts().answer;
        Reply reply =
            TRY(client_.call(leader, encode_request(request), Deadline::after(timeout), cancel));
        if (reply.verdict == Verdict::kFailed) return std::move(*reply.error);
        if (reply.verdict != Verdict::kDone) return SsiStepAnswer();
        return reply.as<SsiStepAnswer>();
    }

    LeaderClient& client_;
    const Begun begun_;
    ReadSpans& reads_;
    CancelToken& cancel_;
    bool is_safe_;
    bool has_reported_ = false;      // the leader may know some reads
    std::vector<KeySpan> reported_;  // the reads that it has confirmed, in order
};

}  // namespace

Result<std::unique_ptr<SsiTransaction>> GatewayCommits::begin_ssi(LockOwner& owner, SsiMode mode,
                                                                  ReadSpans& reads,
                                                                  CancelToken& cancel) {
    GatewaySession& session = GatewayLocks::session_of(owner);
    RemoteSsiTransaction::Begun begun;
    TRY(locks_.ask(
        session, cancel,
        [&](const RequestHead& head, const SessionHead& of_session, std::uint64_t number) {
            return encode_request(BeginSsiRequest{head, of_session, number, mode});
        },
        [&](const Reply& reply, std::uint64_t number) -> Status {
            const auto answer = TRY(reply.as<BeginSsiAnswer>());
            begun = {session.id, number, answer};
            if (const LockName writer = serializable_writer_lock(); mode == SsiMode::kReadWrite)
                session.record(writer.tag(), writer.mode, number);
            session.has_begun = true;
            session.system_snapshot = answer.snapshot;
            session.ssi_begun_by = number;
            return {};
        }));
    TRY(client_.reach(begun.answer.read_at, cancel));
    return std::unique_ptr<SsiTransaction>(
        std::make_unique<RemoteSsiTransaction>(client_, begun, reads, cancel));
}

}  // namespace aerolith
