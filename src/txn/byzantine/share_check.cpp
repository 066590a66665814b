#include "txn/byzantine/share_check.h"

#include "cluster/state/group_decisions.h"
#include "txn/byzantine/cuts.h"
#include "txn/gateway/member_state.h"
#include "txn/local_rows/span_versions.h"

namespace aerolith {
namespace {

/// One attempt to answer a CheckShare.
class ShareCheck {
  public:
    using State = CheckShare::Answer::State;

    ShareCheck(CommitGroups& groups, GroupId group, const CheckShare& request)
        : groups_(groups), store_(groups.host().store), group_(group), request_(request) {}

    Result<CheckShare::Answer> run(bool& awaits_large_commit, bool reports_younger) {
        // A follower often waits for the entry, and need not decode the other shares meanwhile.
        if (!TRY(read_checked_share(store_, group_, request_.id.name())))
            return GroupClient::unavailable(group_);
        const MemberState state = TRY(MemberState::read(groups_, group_));
        const auto found = state.shares.find(request_.id.name());
        if (found == state.shares.end() || found->second.index > state.applied_before)
            return GroupClient::unavailable(group_);
        const CheckedShare& share = found->second;
        if (share.digest != request_.digest || request_.step > share.parts.size() ||
            (request_.step == 0 && !TRY(is_resolvable(share))))
            return CheckShare::Answer{State::kAltered, share.index, share.clock};
        TRY(load_writes(own_, request_.step == 0
                                  ? checked_records::kPrepare + found->first
                                  : LoggedParts::kWritesRecord + share.parts[request_.step - 1]));
        if (request_.step == 0 && guards(SigningGuards::kReads)) own_.reads = share.reads;
        for (const auto& [name, other] : state.shares) {
            if (other.index >= share.index || !TRY(conflicts_with(name, other))) continue;
            if (const auto id = reports_younger ? TRY(undecided_id(name, other)) : std::nullopt;
                id && request_.id < *id)
                return CheckShare::Answer{State::kAwaitsYounger, 0, {}, *id};
            awaits_large_commit = !other.parts.empty() &&
                                  groups_.host().system.current().leader != 0 &&
                                  groups_.host().find(group_)->leadership().leader != 0;
            return GroupClient::unavailable(group_);
        }
        CheckShare::Answer answer{State::kValid, share.index, share.clock, {}, share.scope};
        if (guards(SigningGuards::kVersions) && !TRY(are_versions_current()))
            answer.state = State::kRowChanged;
        if (!TRY(are_reads_current())) answer.state = State::kReadChanged;
        if (guards(SigningGuards::kHeldLocks) && !TRY(are_locked_rows_current()))
            answer.state = State::kLockedRowChanged;
        answer.needs_own_decision = TRY(needs_own_decision(store_, request_));
        return answer;
    }

  private:
    bool guards(SigningGuards::Guard guard) const {
        return groups_.host().find(group_)->guards().on(guard);
    }

    /// A later leader resolves the commit from the rest of the `Prepare` record, which the digest does not cover.
    Result<bool> is_resolvable(const CheckedShare& share) {
        std::string value;
        if (!TRY(store_.get_state(
                state_names::group_record(group_, checked_records::kPrepare + request_.id.name()),
                value)))
            return GroupClient::unavailable(group_);
        const Result<PendingCommit> logged = decode_fields<PendingCommit>(value);
        const auto name_of_part = [&](std::uint32_t number) {
            return encode_fields(request_.id.transaction, number);
        };
        return logged.ok() && logged->id == request_.id &&
               std::ranges::equal(logged->share.parts, share.parts, {}, name_of_part);
    }

    /// Returns the ID of a prepared commit, or nullopt if the commit is decided.
    Result<std::optional<CommitId>> undecided_id(const std::string& name,
                                                 const CheckedShare& share) {
        std::string value;
        if (TRY(is_prepare_decided(store_, group_, share.index)) ||
            !TRY(store_.get_state(
                state_names::group_record(group_, checked_records::kPrepare + name), value)))
            return std::optional<CommitId>();
        return std::optional(TRY(decode_fields<PendingCommit>(value)).id);
    }

    Status load_writes(PendingCommit& commit, const std::string& record) {
        std::optional<std::string> writes = TRY(read_record_writes(store_, group_, record));
        if (!writes) return GroupClient::unavailable(group_);  // resolved meanwhile
        commit.share.writes = std::move(*writes);
        return commit.index_keys();
    }

    Result<bool> conflicts_with(const std::string& name, const CheckedShare& share) {
        PendingCommit other;
        TRY(load_writes(other, checked_records::kPrepare + name));
        other.staged = share.staged;
        return other.overwrites(own_) ||
               std::ranges::any_of(own_.reads,
                                   [&](const KeySpan& span) { return other.writes_in(span); }) ||
               std::ranges::any_of(share.reads,
                                   [&](const KeySpan& span) { return own_.writes_in(span); });
    }

    Result<bool> are_versions_current() {
        RowBuffer row;
        for (ByteReader reader(own_.share.writes); !reader.at_end();) {
            const EncodedWrite write = TRY(read_write(reader));
            if (!write.replaces) continue;
            const MvccStore::Version stored = TRY(store_.latest(write.key, row));
            if (*write.replaces != (stored.found && !stored.deleted ? stored.commit : Timestamp()))
                return false;
        }
        return true;
    }

    Result<bool> are_locked_rows_current() {
        RowBuffer row;
        for (const LockCondition& lock : request_.locked_rows) {
            const MvccStore::Version stored = TRY(store_.latest(lock.row_key, row));
            if (stored.found && !stored.deleted && stored.commit > lock.since) return false;
        }
        return true;
    }

    // Above the GC horizon, every deletion has a tombstone.
    Result<bool> are_reads_current() {
        if (own_.reads.empty() || !request_.snapshot) return true;
        const GroupOwnership ownership = TRY(GroupOwnership::read(store_, group_));
        for (const KeySpan& span : own_.reads) {
            const auto rows =
                store_.engine().iterate_newer(span.start, span.end, request_.snapshot->value);
            for (rows->seek(span.start); rows->valid(); rows->next())
                if (rows->stamped_value().stamp > request_.snapshot->value) return false;
            TRY(rows->status());
            if (group_horizon(store_, ownership, span.start) > *request_.snapshot) return false;
        }
        return true;
    }

    CommitGroups& groups_;
    MvccStore& store_;
    const GroupId group_;
    const CheckShare& request_;
    PendingCommit own_;  // the reads and writes of the requested step
};

}  // namespace

Result<CheckShare::Answer> check_share(CommitGroups& groups, GroupId group,
                                       const CheckShare& request, CancelToken& cancel) {
    bool awaits_large_commit = false;
    // Most waits are in no cycle, and end sooner than an abort would.
    const Deadline report_at = Deadline::after(kGroupWaitSlice / 5);
    const auto check = [&] {
        return ShareCheck(groups, group, request).run(awaits_large_commit, report_at.passed());
    };
    Result<CheckShare::Answer> answer =
        await_member(groups, group, cancel, [&] { return read_member_rows(groups, group, check); });
    if (!answer.ok() && awaits_large_commit)
        return CheckShare::Answer{ShareCheck::State::kAwaitsLargeCommit, 0, {}};
    return answer;
}

}  // namespace aerolith
