#include "txn/gateway/gateway_commits.h"

#include "cluster/commands/write_transaction.h"
#include "runtime/failpoint.h"
#include "txn/commit/read_spans.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

Status GatewayCommits::commit(LockOwner& owner, CommitRequest request) {
    const std::uint64_t number = next_number();
    OriginRegistry::OutcomePtr outcome = origins_.expect(number);
    GatewaySession& session = GatewayLocks::session_of(owner);
    session.set_committing(outcome);
    Status result = commit_as(session, request, number, *outcome);
    session.set_committing(nullptr);
    origins_.discard(number);
    if (result.ok() && request.log_index) *request.log_index = outcome->index.load();
    if (result.ok()) commits_.fetch_add(1, std::memory_order_relaxed);
    return result;
}

// Retrying is safe. A new leader is reported only after this node has applied everything committed before its term, so
// a commit that has not been seen by then can never take effect. Within one term, the leader detects duplicate
// requests.
Status GatewayCommits::commit_as(GatewaySession& session, const CommitRequest& request,
                                 std::uint64_t number, OriginRegistry::Outcome& outcome) {
    const bool is_large = needs_staging(request);
    Staged staged;
    CancelToken& cancel = *request.cancel;
    Deadline deadline = client_.next_leader_deadline();
    bool asked = false;
    const auto give_up = [&](Error cause) -> Status {
        if (outcome.applied.is_set()) return {};
        if (!asked) return cause;
        return cancel.is_cancelled() ? commit_wait_cancelled() : outcome_unknown();
    };
    for (;; client_.pause()) {
        Result<Leadership> leader = client_.leader(deadline, cancel);
        if (outcome.applied.is_set()) return {};
        if (!leader.ok()) return give_up(leader.take_error());
        if (asked && outcome.missed.load()) return outcome_unknown();
        if (is_large && staged.term != leader->term) {
            staged = TRY(stage(session, request, number));
            deadline = client_.next_leader_deadline();
            if (staged.term != leader->term) continue;
        }
        Result<std::optional<std::string>> bytes =
            message(session, *leader, request, staged, number);
        if (!bytes.ok()) return outcome.applied.is_set() ? Status() : Status(bytes.take_error());
        if (*bytes) {
            asked = true;
            Result<Reply> reply = client_.call_long(*leader, std::move(**bytes), cancel, deadline);
            if (!reply.ok())
                return cancel.is_cancelled() ? give_up(cancel.error()) : reply.take_error();
            std::optional<Status> result = conclude(session, *leader, *reply, outcome, cancel);
            if (result) return std::move(*result);
        }
        if (cancel.is_cancelled()) return give_up(cancel.error());
        if (deadline.passed()) return give_up(no_leader_error());
    }
}

Result<GatewayCommits::Staged> GatewayCommits::stage(GatewaySession& session,
                                                     const CommitRequest& request,
                                                     std::uint64_t number) {
    CancelToken& cancel = *request.cancel;
    Staged staged{TRY(client_.leader(client_.next_leader_deadline(), cancel)).term, 0,
                  std::make_shared<WrittenKeys>()};
    std::string writes;
    const auto send = [&]() -> Status {
        TRY(cancel.check());
        if (++staged.parts > 4) TRY(failpoint("commit.partly_staged", cancel));
        const LeaderWatch::Request watched = client_.watch_request(2);
        TRY(locks_.ask(
            session, cancel,
            [&](const RequestHead& head, const SessionHead& of_session, std::uint64_t asked) {
                if (head.term != staged.term) staged.term = 0;  // a new leader erases all parts
                return encode_request(
                    StageRequest{head, of_session, asked, number, staged.parts, writes});
            },
            [&](const Reply&, std::uint64_t) {
                session.has_begun = true;
                return Status();
            }));
        writes.clear();
        return staged.term == 0 ? Status(no_leader_error()) : Status();
    };
    const auto add = [&](const EncodedWrite& write) {
        append_write(writes, write);
        return writes.size() > piece_bytes_ / 2 ? send() : Status();
    };
    const auto send_all = [&]() -> Status {
        for (ByteReader reader(TRY(writes_of(request.entry))); !reader.at_end();) {
            const EncodedWrite write = TRY(read_write(reader));
            staged.keys->add(write.key);
            if (has_large_entry(request)) TRY(add(write));
        }
        if (request.large_writes)
            TRY(request.large_writes([&](const EncodedWrite& write) {
                staged.keys->add(write.key);
                return add(write);
            }));
        return writes.empty() ? Status() : send();
    };
    if (Status sent = send_all();
        !sent.ok() && (staged.term != 0 || !is_leadership_error(sent.error())))
        return sent.take_error();
    return staged;
}

// Replicas apply the parts first, and stage() moves the writes of a large entry to the first parts.
Status GatewayCommits::for_each_in_log_order(
    const CommitRequest& request, const std::function<Status(std::string_view)>& then) const {
    const std::string_view in_entry = TRY(writes_of(request.entry));
    if (has_large_entry(request)) TRY(then(in_entry));
    std::string encoded;
    if (request.large_writes)
        TRY(request.large_writes([&](const EncodedWrite& write) {
            encoded.clear();
            append_write(encoded, write);
            return then(encoded);
        }));
    return has_large_entry(request) ? Status() : then(in_entry);
}

Result<std::optional<std::string>> GatewayCommits::message(
    GatewaySession& session, const Leadership& leader, const CommitRequest& request,
    const Staged& staged, std::uint64_t number, const std::optional<CommitAuthor>& author) {
    CommitMessage message;
    message.head = client_.head(leader);
    message.number = number;
    message.sync = request.sync;
    message.snapshot = request.snapshot;
    message.staged = staged.parts;
    message.is_sorted = !has_large_entry(request);
    message.entry = request.entry;
    if (has_large_entry(request)) message.entry.remove_suffix(TRY(writes_of(request.entry)).size());
    if (request.read_spans) {
        message.serializable = true;
        for (const KeySpan& span : request.read_spans->spans())
            message.reads.push_back({span.start, span.end});
    }
    if (const WrittenKeys* written = request.written ? request.written.get() : staged.keys.get())
        message.written = written->spans();
    if (request.prepares) message.prepares = *request.prepares;
    message.ends_prepared = request.ends_prepared;
    if (request.conditions) message.conditions = *request.conditions;
    message.author = author;
    std::lock_guard lock(session.mutex);
    if (!TRY(locks_.prepare(session, leader))) return std::optional<std::string>();
    message.session = session.head();
    if (session.system_snapshot) message.snapshot = *session.system_snapshot;
    return std::optional<std::string>(encode_request(message));
}

std::optional<Status> GatewayCommits::conclude(GatewaySession& session, const Leadership& leader,
                                               Reply& reply, OriginRegistry::Outcome& outcome,
                                               CancelToken& cancel) {
    if (reply.verdict == Verdict::kStale) return {};
    if (reply.verdict == Verdict::kDone) {
        Result<TimestampAnswer> committed = reply.as<TimestampAnswer>();
        if (!committed.ok()) return Status(committed.take_error());
        // The transaction is committed even if this wait is interrupted; the next snapshot waits again.
        (void)client_.await_visible(committed->timestamp, cancel, true);
        std::lock_guard lock(session.mutex);
        if (session.term == leader.term) session.clear_locks();  // the leader has released them
        return Status();
    }
    // An earlier request, whose reply was lost, may have succeeded.
    const bool has_caught_up = client_.await_visible(reply.visible, cancel, true).ok();
    if (outcome.applied.is_set()) return Status();
    if (!has_caught_up)
        return Status(cancel.is_cancelled() ? commit_wait_cancelled() : outcome_unknown());
    std::lock_guard lock(session.mutex);
    if (reply.verdict == Verdict::kFailed) return Status(std::move(*reply.error));
    if (session.term != leader.term) return {};
    locks_.lose(session);
    return Status(locks_lost_error());
}

std::optional<Timestamp> GatewayCommits::recent() const {
    if (client_.source().leadership().leader == 0) return std::nullopt;
    return visible();
}

Result<Timestamp> GatewayCommits::snapshot(CancelToken& cancel) {
    const Leadership leader = client_.current();
    if (leader.leader != 0 && client_.leads(leader) && !locks_.groups()) {
        const Timestamp visible = replica_.visible();
        if (client_.source().holds_lease(leader.term)) return visible;
    }
    return TRY(snapshots_.take(cancel)).timestamp;
}

Status GatewayCommits::close(Timestamp timestamp, CancelToken& cancel) {
    if (timestamp <= visible()) return {};
    if (locks_.groups() && timestamp <= TRY(snapshot(cancel))) return {};
    TRY(client_.await_reply(TRY(ask_to_close(timestamp, cancel)), cancel));
    if (locks_.groups()) TRY(snapshot(cancel));
    return {};
}

Status GatewayCommits::advance_past(Timestamp timestamp, CancelToken& cancel) {
    if (timestamp <= visible()) return {};
    const Reply reply = TRY(client_.ask(CloseRequest{{}, timestamp, true}, cancel));
    TRY(client_.await_reply(reply, cancel));
    return close(timestamp, cancel);
}

Result<Reply> GatewayCommits::ask_to_close(Timestamp timestamp, CancelToken& cancel) {
    return client_.ask(CloseRequest{{}, timestamp}, cancel);
}

Result<Timestamp> GatewayCommits::begin_serializable(LockOwner& owner, CancelToken& cancel) {
    GatewaySession& session = GatewayLocks::session_of(owner);
    Timestamp snapshot;
    const LeaderWatch::Request watched = client_.watch_request();
    TRY(locks_.ask(
        session, cancel,
        [&](const RequestHead& head, const SessionHead& of_session, std::uint64_t number) {
            return encode_request(BeginSerializableRequest{head, of_session, number});
        },
        [&](const Reply& reply, std::uint64_t) -> Status {
            snapshot = TRY(reply.as<TimestampAnswer>()).timestamp;
            session.has_begun = true;
            return {};
        }));
    return snapshot;
}

}  // namespace aerolith
