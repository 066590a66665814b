// The leader's handlers for requests about transaction IDs.
#include "cluster/commands/originated.h"
#include "cluster/commands/write_transaction.h"
#include "txn/journal/journals.h"
#include "txn/system_leader/leader_term.h"

namespace aerolith {

std::string LeaderTerm::take(RaftNode from, const AllocateXidRequest& request, CancelToken&) {
    if (!tracks_xids()) return failure(FieldReader::corrupt());
    return for_session(from, request.session, [&](LeaderSession& session) {
        if (session.xid != 0) return failure(FieldReader::corrupt());
        const Result<Xid> id = xids_.allocate(session.owner);
        if (!id.ok()) return failure(id.error());
        session.xid = *id;
        session.xid_number = request.number;
        return done(AllocateXidAnswer{*id});
    });
}

// A transaction survives a term that its node has missed only if the term has no commit, so this logs an empty one.
Status LeaderTerm::fence_unregistered(CancelToken& cancel) {
    if (has_fenced_) return {};
    // A registration that began before the gate opened may still be installing sessions.
    TRY(registering_.lock(cancel));
    registering_.unlock();
    if (commits_.commits() == 0) {
        const std::string empty = WriteTransactionBuilder(std::vector<std::uint32_t>()).take();
        CommitRequest fence;
        fence.entry = encode_entry(OriginatedCommand{{parts_.source.self(), 0}, empty});
        fence.cancel = &cancel;
        LockOwner owner(0);
        TRY(commits_.commit_entry(owner, std::move(fence)));
    }
    has_fenced_ = true;
    return {};
}

Status LeaderTerm::read_committed_xids(Timestamp at, Deadline deadline, CancelToken& cancel) {
    // A gateway that registers later could resume an ID whose record was read.
    if (!uses_commit_groups() || !gate_.is_open()) return {};
    TRY(reading_xids_.lock(cancel));
    const std::lock_guard lock(reading_xids_, std::adopt_lock);
    Journals& journals = *parts_.rows->journals;
    while (xids_read_through_ < at) {
        Journals::Positions positions = TRY(journals.positions(xids_read_through_));
        positions.erase(kSystemGroup);
        const JournalPage page =
            TRY(journals.read(JournalKind::kXids, positions, at, deadline, cancel));
        std::vector<std::pair<Timestamp, Xid>> commits;
        for (const JournalRecord& record : page.records)
            commits.emplace_back(record.commit, TRY(ByteReader(record.value).get<Xid>()));
        xids_.note_group_commits(commits);
        xids_read_through_ = page.through;
    }
    return {};
}

std::string LeaderTerm::read_xids(Timestamp at, CancelToken& cancel,
                                  const std::function<std::string()>& read) {
    if (!tracks_xids()) return failure(FieldReader::corrupt());
    if (!gate_.wait(cancel) || !fence_unregistered(cancel).ok()) return stale();
    // A later commit can become visible before the failure of an earlier one is reported.
    while (!xids_.is_decided_through(at)) {
        if (ended_.load() || cancel.is_cancelled()) return stale();
        (void)pause_for(std::chrono::milliseconds(1), &cancel);
    }
    // An ID that has committed after `at` was still running then, and only its record shows that to a new leader.
    if (!read_committed_xids(xids_.newest_snapshot(), Deadline::after(4 * kGroupWaitSlice), cancel)
             .ok())
        return stale();
    const std::string reply = read();
    // Checked last, because a commit that has failed with the leadership may still take effect.
    return latest(cancel) ? reply : stale();
}

std::string LeaderTerm::take(RaftNode, const XidSnapshotRequest& request, CancelToken& cancel) {
    return read_xids(request.at, cancel, [&] {
        const auto snapshot = xids_.snapshot_for(request.own, request.at, request.wall_micros);
        return snapshot.ok() ? done(*snapshot) : failure(snapshot.error());
    });
}

std::string LeaderTerm::take(RaftNode, const XidStateRequest& request, CancelToken& cancel) {
    const Timestamp at = xids_.newest_snapshot();
    return read_xids(at, cancel, [&] {
        const auto state = xids_.state_at(request.id, at);
        return state.ok() ? done(XidStateAnswer{*state, at}) : failure(state.error());
    });
}

}  // namespace aerolith
