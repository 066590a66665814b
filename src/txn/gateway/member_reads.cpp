#include "txn/gateway/member_reads.h"

#include "cluster/state/group_decisions.h"
#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/version_scan.h"
#include "txn/gateway/member_state.h"
#include "txn/local_rows/execute_row_read.h"

namespace aerolith {

/// Some members may have collected the tombstones that the reader's snapshot includes.
static void drop_old_tombstones(const RowReadRequest& read, RowReadResponse& rows) {
    if (rows.deleted && rows.commit <= read.at) rows = {};
    if (read.kind != RowReadKind::kNewestRows) return;
    std::erase_if(rows.lines, [&](const RowReadEntry& line) {
        return line.row.starts_with('\1') && line.commit <= read.at;
    });
}

/// Ends the page at a size that every member reaches, however it batches the rows.
static void cut_row_page(const RowReadRequest& read, RowReadResponse& rows) {
    constexpr std::size_t kCanonicalPageBytes = 256u << 10;
    std::size_t count = 0, bytes = 0;
    for (; count < rows.lines.size() && bytes < kCanonicalPageBytes; ++count)
        bytes += rows.lines[count].key.size() + rows.lines[count].row.size();
    if (bytes < kCanonicalPageBytes) return;
    rows.lines.resize(count);
    if (read.kind == RowReadKind::kScan)
        rows.more = true;
    else
        rows.size = static_cast<std::uint64_t>(std::ranges::find(read.keys, rows.lines.back().key) -
                                               read.keys.begin()) +
                    1;
}

/// Keeps the versions that are stored below `end` as of RowReadRequest::seen; see scan_changes().
static void cut_change_page(const RowReadRequest& read, const std::string& end,
                            RowReadResponse& rows) {
    std::map<std::string, RowReadEntry> kept;
    for (RowReadEntry& line : std::exchange(rows.lines, {})) {
        if (line.row.size() < sizeof(std::uint64_t)) continue;
        std::string position = line.key;
        if (load_little<std::uint64_t>(line.row.data()) > read.seen.value)
            store_little(line.row.data(), VersionLife::kOpenEnd.value);
        else
            append_big(position, ~line.commit.value);
        if (position < end) kept[position] = std::move(line);
    }
    for (auto& [position, line] : kept) rows.lines.push_back(std::move(line));
    rows.more = end < read.span.end;
    rows.row = rows.more ? end : std::string();
}

/// Removes the differences between honest members from their encoded answers to a ReadAtMember: garbage, page
/// boundaries, and the effects of later commits on a list of changes. Erases malformed replies. Idempotent.
static void make_replies_canonical(const RowReadRequest& read,
                                   std::map<RaftNode, std::string>& replies) {
    std::map<RaftNode, ReadAtMember::Answer> answers;
    std::string common_end = read.span.end;
    for (const auto& [node, reply] : std::exchange(replies, {})) {
        auto answer = decode_fields<ReadAtMember::Answer>(reply);
        if (!answer.ok()) continue;
        if (read.kind == RowReadKind::kChanges && answer->rows.more) {
            if (answer->rows.row <= read.span.start) continue;
            common_end = std::min(common_end, answer->rows.row);
        }
        answers[node] = std::move(*answer);
    }
    for (auto& [node, answer] : answers) {
        drop_old_tombstones(read, answer.rows);
        if (read.kind == RowReadKind::kChanges)
            cut_change_page(read, common_end, answer.rows);
        else
            cut_row_page(read, answer.rows);
        replies[node] = encode_fields(answer);
    }
}

bool MemberReads::is_still_waiting(GroupId group, Timestamp snapshot) {
    const std::shared_ptr<RaftReplica> replica = groups_.host().find(group);
    const std::lock_guard lock(mutex_);
    const Awaited& awaited = awaited_[group];
    return replica && awaited.applied == replica->applied_index() && awaited.commit <= snapshot;
}

// A `Prepare` that is undecided at a visible snapshot commits above it, so no read waits for a gateway.
Status MemberReads::resolve(GroupId group, Timestamp snapshot, bool& awaits_large_commit) {
    const CommitGroupsHost& host = groups_.host();
    if (groups_.rows().can_read_here(group, snapshot) || host.disabled == GroupGuard::kReadWait)
        return {};
    const std::uint64_t replacements = host.store.replacements();
    // Resolving as much as possible serves the readers of later snapshots too.
    Timestamp resolved = host.system.visible();
    if (resolved < snapshot || is_still_waiting(group, snapshot))
        return GroupClient::unavailable(group);
    const MemberProgress progress = TRY(read_member_progress(groups_, group));
    const MemberState state = TRY(MemberState::read(groups_, group));
    if (TRY(has_claim_ahead(host.store, group, progress, resolved))) {
        if (std::exchange(resolved, snapshot) == snapshot ||
            TRY(has_claim_ahead(host.store, group, progress, snapshot)))
            return GroupClient::unavailable(group);
    }
    if (progress.index < TRY(last_deleted_decision(host.store, group)))
        return GroupClient::unavailable(group);
    RaftIndex first = UINT64_MAX, last = 0;
    for (const auto& [name, share] : state.shares) {
        first = std::min(first, share.index);
        last = std::max(last, share.index);
    }
    const GroupDecisions decisions = TRY(GroupDecisions::read(host.store, group, first, last));
    const CheckedShare* earliest = nullptr;  // of the commits at or below `resolved`
    for (const auto& [name, share] : state.shares) {
        const GroupDecision decision = TRY(decisions.of(share));
        if (decision.kind == GroupDecision::Kind::kDeleted) return GroupClient::unavailable(group);
        if (decision.kind != GroupDecision::Kind::kCommitted || decision.at > resolved) continue;
        earliest = &share;
        resolved = {decision.at.value - 1};
    }
    if (host.system.visible() < resolved || host.store.replacements() != replacements)
        return GroupClient::unavailable(group);
    groups_.rows().note_resolved(group, {resolved, state.applied_after});
    if (const std::lock_guard lock(mutex_); earliest && earliest->parts.empty())
        awaited_[group] = {state.applied_before, {resolved.value + 1}};
    if (resolved >= snapshot) return {};
    awaits_large_commit = !earliest->parts.empty() && host.find(group)->leadership().leader != 0;
    return GroupClient::unavailable(group);
}

Status MemberReads::catch_up(GroupId group, Timestamp snapshot, CancelToken& cancel) {
    if (snapshot > groups_.host().system.visible()) return GroupClient::unavailable(group);
    bool awaits_large_commit = false;
    return await_member(groups_, group, cancel,
                        [&] { return resolve(group, snapshot, awaits_large_commit); });
}

// After a restart or a snapshot, the store has commits that the ChangeTracker has not seen.
Status MemberReads::distrust_tracked_changes(CancelToken& cancel) {
    const CommitGroupsHost& host = groups_.host();
    const std::uint64_t replacements = host.store.replacements();
    if (tracked_store_ == replacements) return {};
    host.store.watch().note_missed(TRY(host.snapshot(cancel)));
    tracked_store_ = replacements;
    return {};
}

Result<ReadAtMember::Answer> MemberReads::serve(GroupId group, const ReadAtMember& request,
                                                CancelToken& cancel) {
    using Answer = ReadAtMember::Answer;
    MvccStore& store = groups_.host().store;
    const RowReadRequest& read = request.read;
    const auto read_rows = [&]() -> Result<Answer> {
        const auto ownership = TRY(groups_.rows().ownership(group));
        if (!reads_within(read, ownership->owned)) return Answer{Answer::State::kMoved};
        Result<RowReadResponse> rows = read_group_rows(store, read);
        if (!rows.ok() && rows.error().state() != SqlState::kSnapshotTooOld)
            return rows.take_error();
        if (!rows.ok() || !check_group_horizon(store, *ownership, read).ok())
            return Answer{Answer::State::kTooOld};
        return Answer{Answer::State::kDone, std::move(*rows)};
    };
    if (read.kind == RowReadKind::kChanges) TRY(distrust_tracked_changes(cancel));
    bool awaits_large_commit = false;
    const auto attempt = [&]() -> Result<Answer> {
        TRY(resolve(group, request.through, awaits_large_commit));
        return read_member_rows(groups_, group, read_rows);
    };
    Result<Answer> answer = await_member(groups_, group, cancel, attempt, request.through);
    if (!answer.ok() && awaits_large_commit) return Answer{Answer::State::kAwaitsLargeCommit};
    return answer;
}

Result<std::optional<RowReadResponse>> MemberReads::read(GroupId group, const RowReadRequest& read,
                                                         CancelToken& cancel) {
    using State = ReadAtMember::Answer::State;
    LeaderClient& system = groups_.host().system;
    const Timestamp visible = system.visible();
    if (visible == Timestamp())
        return GroupClient::unavailable(group);  // a snapshot is being installed
    const ReadAtMember request{read, std::min(newest_version_read(read), visible)};
    AssignedGroups assigned;
    if (read.kind == RowReadKind::kJournal)
        assigned.groups = {group};
    else if (!read.has_keys())
        assigned.add_span(groups_.host().map, read.span);
    for (const std::string& key : read.keys)
        assigned.add_span(groups_.host().map, KeySpan::of_key(key));
    for (const SpanRead& scan : read.scans) assigned.add_span(groups_.host().map, scan.span);
    const MemberQuorum::Align align = std::bind_front(make_replies_canonical, std::cref(read));
    for (Deadline deadline = system.next_leader_deadline(); !deadline.passed() && !system.stopped();
         system.pause()) {
        Result<ReadAtMember::Answer> answer =
            groups_.quorum().ask(group, request, cancel, assigned, align);
        TRY(cancel.check());
        // The route may be outdated.
        if (!answer.ok() && assigned.groups != std::set{group})
            return std::optional<RowReadResponse>();
        if (!answer.ok()) continue;
        if (answer->state == State::kMoved) return std::optional<RowReadResponse>();
        if (answer->state == State::kTooOld)
            return Error(SqlState::kSnapshotTooOld, "snapshot too old");
        if (answer->state == State::kDone) return std::optional(std::move(answer->rows));
        deadline = system.next_leader_deadline();
    }
    return GroupClient::unavailable(group).detail("Too few members have returned the same rows.");
}

}  // namespace aerolith
