#include "backup/salvage/tail_votes.h"

#include "cluster/state/checked_share.h"
#include "cluster/state/state_machine.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

constexpr std::uint64_t kMinIngestedBytes = 16u << 20;
namespace {

Status for_each_group_commit(const RaftPersisted& log, RaftIndex last,
                             const std::function<Status(const GroupCommit&)>& visit) {
    RaftIndex index = log.first_index;
    for (const RaftEntry& entry : log.entries) {
        if (index++ > last) break;
        if (record_kind(entry.kind) != LogRecordKind::kEntry || !entry.data || entry.data->empty())
            continue;
        ByteReader reader(*entry.data);
        if (TRY(reader.get<CommandKind>()) != GroupCommit::kId) continue;
        const GroupCommit command = TRY(decode_body<GroupCommit>(reader));
        TRY(visit(command));
    }
    return {};
}

const GroupCommit::Record* find_group_record(const GroupCommit& entry, std::string_view kind) {
    for (const GroupCommit::Record& record : entry.records)
        if (record.name.starts_with(kind)) return &record;
    return nullptr;
}

/// Calls `visit` with the commit's name and the value of each of the group's records of one kind.
template <class T>
Status for_each_group_record(MvccStore& store, GroupId group, std::string_view kind,
                             const std::function<Status(const std::string&, const T&)>& visit) {
    const std::string prefix = state_names::group_record(group, kind);
    const auto records = store.iterate_state(prefix);
    for (records->seek(prefix); records->valid(); records->next()) {
        const T value = TRY(decode_fields<T>(records->value()));
        TRY(visit(std::string(records->key().substr(prefix.size())), value));
    }
    return records->status();
}

Status read_prepare_records(MvccStore& store, GroupId group, LogTail& tail) {
    StagedWrites staged;
    TRY(staged.load(store, group));
    const auto add = [&](const std::string& name, const PendingCommit& pending) {
        TailCommit& commit = tail.commits[name];
        commit.time.raise(pending.time);
        commit.participants = pending.share.participants;
        commit.accepted.insert(group);
        commit.is_pending = true;
        for (const std::uint32_t part : pending.share.parts)
            if (!staged.find(pending.id.transaction, part)) commit.has_effects = true;
        return Status();
    };
    return for_each_group_record<PendingCommit>(store, group, GroupLeader::kPrepareRecord, add);
}

/// Returns nullptr if the commit is settled at the recovery point.
TailCommit* add_final_vote(LogTail& tail, GroupId group, const std::string& name,
                           const GroupVote& vote) {
    if (vote.time.timestamp <= tail.point && !tail.commits.contains(name)) return nullptr;
    TailCommit& commit = tail.commits[name];
    if (vote.is_refusal()) {
        commit.is_refused = true;
    } else {
        commit.time.raise(vote.time);
        commit.accepted.insert(group);
        commit.is_committed = true;
    }
    return &commit;
}

Status read_vote_records(MvccStore& store, GroupId group, LogTail& tail) {
    const auto add = [&](const std::string& name, const GroupVote& vote) {
        add_final_vote(tail, group, name, vote);
        return Status();
    };
    return for_each_group_record<GroupVote>(store, group, GroupLeader::kVoteRecord, add);
}

Status read_system_votes(MvccStore& store, LogTail& tail) {
    const KeySpan span = KeySpan::of_prefix(system_vote_key({}));
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        const std::string name(rows->key().substr(span.start.size()));
        const VersionHead head = TRY(read_version_head(rows->value()));
        const GroupVote vote{GroupVote::Kind::kAccepted, {head.timestamp, head.timestamp}};
        if (head.deleted) {
            if (tail.commits.contains(name)) tail.commits[name].has_effects = true;
        } else if (TailCommit* commit = add_final_vote(tail, kSystemGroup, name, vote)) {
            commit->participants =
                TRY(decode_fields<std::vector<GroupId>>(rows->value().substr(VersionHead::kBytes)));
        }
    }
    return rows->status();
}

// A cut in byzantine mode writes no vote. It counts as the system group's vote for each of its shares.
Status read_cut_votes(MvccStore& store, GroupId group, LogTail& tail) {
    for (const auto& [name, share] : TRY(read_checked_shares(store, group))) {
        // Without a gateway, the share matches no decision of its own.
        const GroupDecision cut = TRY(read_group_decision(store, group, {{}, {}, share.index}));
        if (cut.kind == GroupDecision::Kind::kCommitted)
            add_final_vote(tail, kSystemGroup, name,
                           {GroupVote::Kind::kAccepted, {cut.at, cut.at}});
    }
    return {};
}

// `Resolve` erases the list of participants from the store.
Status read_logged_participants(const RaftPersisted& log, LogTail& tail) {
    return for_each_group_commit(log, UINT64_MAX, [&](const GroupCommit& entry) -> Status {
        const auto* record = find_group_record(entry, GroupLeader::kPrepareRecord);
        if (!record || record->value.empty()) return {};
        const auto pending = TRY(decode_fields<PendingCommit>(record->value));
        if (const auto found = tail.commits.find(pending.id.name()); found != tail.commits.end())
            found->second.participants = pending.share.participants;
        return {};
    });
}

Status apply_shares_of_group(MvccStore& store, GroupId group, const LogTail& tail,
                             const std::set<Timestamp>& kept) {
    StateMachine machine(group, store);
    TRY(machine.load());
    StagedWrites staged;
    TRY(staged.load(store, group));
    const auto apply = [&](const GroupCommit& command) {
        const std::string data = encode_entry(command);
        const LogRecord entry{LogRecordKind::kEntry, group, machine.applied().index + 1,
                              machine.applied().term, data};
        return machine.apply({&entry, 1});
    };
    const auto resolve = [&](const std::string& name, const PendingCommit& pending) -> Status {
        const TailCommit& votes = tail.commits.at(name);
        const Timestamp commit = votes.time.timestamp;
        // The timestamp of an undecided commit is only a lower bound, which another commit can have too.
        const bool awaits_system = std::ranges::count(pending.share.participants, kSystemGroup) &&
                                   !votes.accepted.contains(kSystemGroup);
        if (!kept.contains(commit) || votes.is_refused || awaits_system) return {};
        return apply({.commit = commit,
                      .writes = pending.share.writes,
                      .staged = staged.to_commit(pending.id.transaction, pending.share.parts,
                                                 kMinIngestedBytes)});
    };
    return for_each_group_record<PendingCommit>(store, group, GroupLeader::kPrepareRecord, resolve);
}

}  // namespace

Result<Timestamp> newest_logged_vote(const RaftPersisted& log, RaftIndex applied) {
    Timestamp newest;
    const auto note = [&](const GroupCommit& entry) -> Status {
        const auto* prepare = find_group_record(entry, GroupLeader::kPrepareRecord);
        if (prepare && !prepare->value.empty())
            newest = TRY(decode_fields<PendingCommit>(prepare->value)).time.timestamp;
        else if (!prepare && find_group_record(entry, GroupLeader::kVoteRecord))
            newest = std::max(newest, entry.commit);
        return {};
    };
    TRY(for_each_group_commit(log, applied, note));
    return newest;
}

Status read_tail_votes(MvccStore& store, const std::map<std::uint64_t, RecoveredLog>& logs,
                       LogTail& tail) {
    for (const auto& each : tail.frontiers) TRY(read_prepare_records(store, each.first, tail));
    for (const auto& each : tail.frontiers) TRY(read_vote_records(store, each.first, tail));
    TRY(read_system_votes(store, tail));
    for (const auto& each : tail.frontiers) TRY(read_cut_votes(store, each.first, tail));
    for (const auto& each : logs) TRY(read_logged_participants(each.second.persisted, tail));
    // The same holds for the shares that a group has already resolved.
    for (auto& [name, commit] : tail.commits)
        if (commit.is_committed && commit.time.timestamp <= tail.system)
            commit.accepted.insert(kSystemGroup);
    return {};
}

Status apply_pending_shares(MvccStore& store, const LogTail& tail,
                            const std::set<Timestamp>& kept) {
    for (const auto& each : tail.frontiers)
        TRY(apply_shares_of_group(store, each.first, tail, kept));
    return {};
}

}  // namespace aerolith
