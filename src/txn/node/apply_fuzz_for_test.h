#pragma once

// The body of tests/fuzz/apply_fuzz.cpp and of its unit test.

#include <array>

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/list.h"
#include "cluster/digests/digest_round.h"
#include "cluster/rpc/node_address.h"
#include "cluster/shards/dropped_indexes.h"
#include "cluster/signing/any_signature_for_test.h"
#include "cluster/signing/evidence.h"
#include "cluster/state/commit_checker.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/group_entry_checker.h"
#include "cluster/state/handover_proof.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/group_leader/group_leader.h"
#include "txn/group_leader/leader_records.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith::testing {

/// A node's store with the checked logs of the system group and of kFirstCommitGroup.
class CheckedLogs {
  public:
    struct Entry {
        std::uint64_t group = kSystemGroup;
        std::string data;
    };

    /// Founds the cluster.
    Status begin() {
        store.expect_unordered_commits();
        TRY(system_.load());
        const std::string members = encode_configuration({{1, RaftRole::kVoter}});
        const LogRecord first{LogRecordKind::kConfiguration, kSystemGroup, 1, 1, members};
        TRY(system_.apply({&first, 1}));
        const std::string data = data_keys().start;
        const SetGroupPlacement placement{
            GroupDirectory{1, std::vector<GroupSpec>(1)},
            {},
            {{{{2}, kFirstCommitGroup, data, ""}, {{3}, kFirstCommitGroup, data, data}}, {}}};
        const Entry entries[] = {{kSystemGroup, encode_entry(SetMember{1, "host:2", MemberKey()})},
                                 {kSystemGroup, checked_epoch_entry({})},
                                 {kSystemGroup, encode_entry(placement)}};
        TRY(apply_to_system(entries));
        return group_.load();
    }

    /// Applies the entries together, and returns how many have passed their checks and conditions.
    Result<std::size_t> apply_to_system(std::span<const Entry> entries) {
        std::vector<LogRecord> records;
        for (const Entry& entry : entries)
            records.push_back({LogRecordKind::kEntry, kSystemGroup,
                               system_.applied().index + 1 + records.size(), 1, entry.data});
        TRY(system_.apply(records));
        return entries.size() - system_.take_rejections().size();
    }

    /// Applies the entry if its verdict is final. No follower would have appended the others.
    Result<GroupEntryVerdict::Kind> apply_to_group(std::string_view data) {
        LogRecord record{LogRecordKind::kEntry, kFirstCommitGroup, group_.applied().index + 1, 1,
                         data};
        const GroupEntryVerdict verdict =
            TRY(check_group_entry(store, record, 0, are_valid_leader_records));
        record.data = verdict.entry;
        if (verdict.is_final()) TRY(group_.apply({&record, 1}));
        return verdict.kind;
    }

    /// Runs the readers whose errors stop a node, or keep it from leading.
    Status read_state() {
        TRY(system_.load());
        TRY(group_.load());
        TRY(StoredShardMap().refresh(store));
        TRY(GroupDirectory::read(store));
        TRY(read_index_rules(store));
        TRY(read_labels(store));
        TRY(read_admin_states(store));
        TRY(read_mode_change(store));
        TRY(read_group_repairs(store));
        TRY(read_dropped_indexes(store));
        TRY(stored_rounds(store));
        TRY(read_prepared_transactions(store, MalformedPrepared::kSkip));
        TRY(GroupOwnership::read(store, kFirstCommitGroup));
        TRY(StagedWrites().load(store, kSystemGroup));
        TRY(StagedWrites().load(store, kFirstCommitGroup));
        for (const std::string& address : values(state_names::kMemberPrefix))
            if (!address.empty()) TRY(parse_node_address(address));
        for (const std::string& bytes : values(state_names::kEvidencePrefix))
            TRY(decode_evidence(bytes));
        for (const std::string& bytes : values(record_name(GroupLeader::kPrepareRecord)))
            TRY(TRY(decode_fields<PendingCommit>(bytes)).index_keys());
        for (const std::string& bytes : values(record_name(GroupLeader::kHoldRecord)))
            TRY(decode_fields<PreparedHolds::Record>(bytes));
        return {};
    }

    std::string content() {
        std::string all;
        for (const Family family : {Family::kRows, Family::kHistory, Family::kState}) {
            const auto each = store.engine().iterate(family, {}, {});
            for (each->seek({}); each->valid(); each->next())
                all += encode_fields(family, each->key(), each->value());
        }
        return all;
    }

    static std::string record_name(std::string_view name) {
        return state_names::group_record(kFirstCommitGroup, name);
    }

    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};

  private:
    std::vector<std::string> values(std::string_view prefix) {
        std::vector<std::string> all;
        const auto each = store.iterate_state(prefix);
        for (each->seek(prefix); each->valid(); each->next()) all.emplace_back(each->value());
        return all;
    }

    StateMachine system_{kSystemGroup, store, AnySignature::options()};
    StateMachine group_{kFirstCommitGroup, store, AnySignature::options()};
};

/// Turns arbitrary bytes into entries: each is an entry of some kind that fits the state, and often has mutations. One store
/// applies them one by one, and another in batches.
class ApplyFuzz {
  public:
    explicit ApplyFuzz(std::string_view input) : input_(input) {}

    /// Fails if a store or a reader reports an error, or if the stores differ.
    Status run() {
        TRY(single_.begin());
        std::vector<CheckedLogs::Entry> log;
        // A valid change of mode ends the checks.
        while (!input_.empty() && TRY(read_checked_epoch(single_.store, kSystemGroup))) {
            CheckedLogs::Entry& entry = log.emplace_back();
            if (next(4) == 0) entry.group = kFirstCommitGroup;
            entry.data = entry.group == kSystemGroup ? system_entry() : group_entry();
            while (!input_.empty() && next(5) < 2) mutate(entry.data);
            const bool passes =
                entry.group == kSystemGroup
                    ? TRY(single_.apply_to_system({&entry, 1})) == 1
                    : TRY(single_.apply_to_group(entry.data)) == GroupEntryVerdict::Kind::kAccepted;
            ++(passes ? passed : failed)[entry.group - kSystemGroup];
        }
        TRY(single_.read_state());

        CheckedLogs batched;
        TRY(batched.begin());
        for (auto first = log.begin(); first != log.end();) {
            const auto end =
                std::ranges::find(first, log.end(), kFirstCommitGroup, &CheckedLogs::Entry::group);
            TRY(batched.apply_to_system({first, end}));
            first = end;
            if (first != log.end()) TRY(batched.apply_to_group((first++)->data));
        }
        if (batched.content() == single_.content()) return {};
        return Error(SqlState::kInternalError, "the state depends on the batches");
    }

    /// The numbers of entries, for the system group and for the commit group.
    std::array<std::size_t, 2> passed{}, failed{};

  private:
    /// Consumes one byte, and returns a number below `bound`.
    unsigned next(unsigned bound = 256) {
        if (input_.empty()) return 0;
        const auto byte = static_cast<unsigned char>(input_.front());
        input_.remove_prefix(1);
        return byte % bound;
    }

    void mutate(std::string& data) {
        const std::size_t high = next(), at = (high << 8 | next()) % (data.size() + 1);
        const unsigned kind = next(8);
        if (kind == 0) return data.resize(at);
        if (kind == 1) return void(data.insert(at, 1, static_cast<char>(next())));
        if (kind == 2) return void(data += data.substr(at, next()));
        if (kind == 3) return void(data.replace(at, 8, 8, next(2) ? '\xff' : '\0'));
        if (at < data.size()) data[at] = static_cast<char>(kind == 4 ? next() : next(4));
    }

    std::string some_key(bool is_data) {
        const std::uint32_t index = is_data ? 20'000 : 100;
        const unsigned number = next(8);
        if (is_data || number < 4) return with_big_endian({}, index, number);
        if (number == 4) return unstamped_journal_key(kSystemGroup, JournalKind::kChanges);
        if (number == 5) return ledger_key(1, LedgerRow::kHead);
        return number == 6 ? ledger_key(1, LedgerRow::kHead, time_.value)
                           : PreparedTransaction::head_key("a");
    }

    std::string some_writes(bool is_data) {
        std::string writes;
        for (unsigned left = 1 + next(2); left > 0; --left) {
            const std::string key = some_key(is_data), row = some_key(is_data);
            RowBuffer stored;
            const MvccStore::Version version = single_.store.latest(key, stored).value();
            EncodedWrite write{static_cast<WriteEffect>(next(5)), std::nullopt, key, row, {}};
            if (next(2)) write.replaces = version.deleted ? Timestamp() : version.commit;
            append_write(writes, write);
        }
        return writes;
    }

    std::string transaction(std::string_view writes, std::string_view dropped = {}) {
        time_.value += 2;
        return encode_entry(WriteTransaction{time_, dropped, writes});
    }

    std::string checked(std::string_view inner, CommitConditions conditions = {}) {
        conditions.ticket = next_ticket(single_.store, 1, next(2)).value();
        return CheckedCommit{{1, time_.value}, conditions, inner}.entry();
    }

    std::string stage(std::uint64_t group) {
        const std::string writes = some_writes(group != kSystemGroup);
        const auto part =
            StagedPart::describe({{1, next(2)}, 1, writes}, span_set_of({{}, "\xff"})).value();
        staged_[group - kSystemGroup] = *part;
        return encode_entry(part->store(writes));
    }

    LoggedParts staged_part(std::uint64_t group) const {
        const StagedPart& part = staged_[group - kSystemGroup];
        return {LoggedParts::Step::kWrite,
                {{encode_fields(part.transaction, part.number), part.digest}}};
    }

    /// Returns the name and log index of a prepared commit.
    std::pair<std::string, std::uint64_t> some_share() {
        const CheckedShares shares = read_checked_shares(single_.store, kFirstCommitGroup).value();
        if (shares.empty()) return {};
        return {shares.begin()->first, shares.begin()->second.index};
    }

    /// Returns the decision that commits some_share().
    std::string some_decision() {
        const CheckedShares shares = read_checked_shares(single_.store, kFirstCommitGroup).value();
        const CheckedShare share = shares.empty() ? CheckedShare() : shares.begin()->second;
        return encode_fields(CommittedShare{1, share.digest, share.scope});
    }

    std::string commit_entry() {
        const std::string decision = decision_key(kFirstCommitGroup, some_share().second);
        std::string writes;
        switch (next(12)) {
            case 0:
                return checked({});
            case 1:
                return checked(transaction({}, encode_fields(20'000u + next(2))));
            case 2:
                writes = transaction(some_writes(false));
                return checked(writes,
                               {{},
                                {{7, 3, 1 << 3, time_}},
                                time_,
                                {{keys_of_index(100).start, keys_of_index(100).end, next(3)}}});
            case 3:
                writes = transaction({});
                return checked(encode_entry(CommitParts{staged_part(kSystemGroup), writes}));
            case 4:
            case 5:
                append_write(writes,
                             {WriteEffect::kInsertNew, Timestamp(), decision, some_decision(), {}});
                return checked(transaction(writes));
            case 6:
                append_write(writes, {WriteEffect::kReplace,
                                      std::nullopt,
                                      next(2) == 0 ? resolved_mark_key(kFirstCommitGroup, 1)
                                                   : deleted_decisions_key(kFirstCommitGroup),
                                      encode_fields(std::uint64_t{next(4)}),
                                      {}});
                append_write(writes, {WriteEffect::kDelete, std::nullopt, decision, {}, {}});
                return checked(transaction(writes));
            case 7:
                writes = transaction(some_writes(false));
                return checked(writes,
                               {.held_locks = {{{}, 1, 1 << 1, time_, false, some_key(false)}}});
            default:
                return checked(transaction(some_writes(false)));
        }
    }

    std::string placement_entry() {
        const std::string data = data_keys().start, middle = some_key(true);
        SetGroupPlacement entry{{}, {{20'000, {{3, "zone=a"}, 1, true}}}};
        if (next(2)) {
            entry.directory = {1, std::vector<GroupSpec>(2)};
            entry.shards.put.push_back({{4}, kFirstCommitGroup + 1, data, data});
        } else {
            entry.shards.put = {{{2}, kFirstCommitGroup, data, middle},
                                {{5}, kFirstCommitGroup, middle, ""}};
        }
        return encode_entry(entry);
    }

    std::string system_entry() {
        const auto dropped = read_dropped_indexes(single_.store).value();
        const std::string plan = encode_fields(DigestPlan{{{1}, ""}, {{2}, "a"}}, Timestamp());
        const std::string plain = encode_entry(WriteTransaction{time_, {}, {}});
        Evidence evidence;
        evidence.first.statement = {AttestationKind::kSegment, 2, 1, 1};
        evidence.second = evidence.first;
        switch (next(48)) {
            case 0:
                return encode_entry(TimestampAdvance{{++time_.value}});
            case 1:
                return encode_entry(SequenceAdvance{1, 2, 3, true});
            case 2:
                return encode_entry(SequenceDrop{1, 2});
            case 3:
                return encode_entry(
                    dropped.empty() ? DropIndex{time_, 20'000}
                                    : DropIndex{dropped.begin()->second, dropped.begin()->first});
            case 4:
                return encode_entry(SetMember{2, "host:1"});
            case 5:
                return encode_entry(DropLocks{2});
            case 6:
                return encode_entry(SetEvidence{2, encode_evidence(evidence)});
            case 7:
                return encode_entry(SetAdminState{2, {true}});
            case 8:
                return encode_entry(TakeDigests{{4}, {1, 2}, plan});
            case 9:
                return encode_entry(SetDigests{5, 2, encode_digests({5, 2, {}, 0, {{}}, {{}}})});
            case 10:
                return encode_entry(SetLabels{2, "zone=a,rack=1"});
            case 11:
                return encode_entry(SetVersion{41});
            case 12:
                return encode_entry(SetReplication{{ReplicationMode::kCrash, 1, next(4) == 0}});
            case 13:
                return checked_epoch_entry({next(2), next(2) == 0});
            case 14:
                return encode_entry(SetGroupRepairs{{{kFirstCommitGroup, {2}, 1, 5, time_}}});
            case 15:
                return next(2) ? plain : encode_entry(OriginatedCommand{{1, 1}, plain});
            case 16:
                return next(2) ? encode_entry(CommitStaged{{}, plain}) : group_entry();
            case 17:
            case 18:
                return placement_entry();
            case 19:
            case 20:
                return stage(kSystemGroup);
            case 21:
                return encode_entry(Approve{1, 1, 0, false, {ClusterChange::Kind::kLabel, 2}});
            default:
                return commit_entry();
        }
    }

    std::string prepare_entry() {
        PendingCommit commit;
        commit.id = {time_, {1, next(2)}};
        commit.share.participants = {kSystemGroup, kFirstCommitGroup};
        commit.share.writes = some_writes(true);
        commit.locks.push_back({some_key(true), RowLockMode::kShare, {}});
        CheckedShare share{{}, span_set_of(KeySpan::of_key(some_key(true)))};
        if (next(4) == 0) {
            commit.share.parts = {1};
            share.parts = {encode_fields(commit.id.transaction, std::uint32_t{1})};
        }
        GroupCommit entry;
        entry.records = {{checked_records::kPrepare + commit.id.name(), encode_fields(commit)},
                         {checked_records::kShare + commit.id.name(), encode_fields(share)}};
        return encode_entry(entry);
    }

    std::string resolve_entry() {
        const auto [name, index] = some_share();
        const std::string record = checked_records::kPrepare + name;
        const auto writes = read_record_writes(single_.store, kFirstCommitGroup, record).value();
        GroupCommit entry;
        entry.records = {{record, {}},
                         {GroupLeader::kVoteRecord + name, encode_fields(GroupVote())}};
        entry.commit =
            read_group_decision(single_.store, kFirstCommitGroup, {{}, {}, index}).value().at;
        entry.logged = LoggedWrites{0, LoggedWrites::hash(writes.value_or(""))};
        if (next(4) == 0) entry.staged = staged_part(kFirstCommitGroup);
        return encode_entry(entry);
    }

    /// Returns the release of the rows, or the end of the handover that is under way.
    std::string handover_entry(const SpanVersions& rows) {
        using Kind = HandoverStep::Kind;
        constexpr std::uint64_t kOther = kFirstCommitGroup + 1;
        ChangeOwnership change{GroupOwnership::read(single_.store, kFirstCommitGroup).value()};
        GroupOwnership& state = change.next;
        if (!state.outgoing) {
            state.owned.remove(rows.keys);
            state.outgoing = rows.keys;
            state.recipient = kOther;
            state.clock.raise(kFirstCommitGroup, state.clock.of(kFirstCommitGroup) + 1);
            change.step = HandoverStep{Kind::kRelease};
            return encode_entry(change);
        }
        change.erased = *std::exchange(state.outgoing, std::nullopt);
        change.step = HandoverStep{Kind::kErasure, {{1}}};
        if (next(4) == 0) return encode_entry(change);
        state.owned.add_all(change.erased);
        state.clock.raise(kOther, state.clock.of(kOther) + 1);
        change.adopted = {change.erased, rows.versions};
        change.step = HandoverStep{Kind::kAdoption, {{1}}, kOther,
                                   state.clock,     {},    digest_of_versions(rows.versions)};
        return encode_entry(change);
    }

    std::string group_entry() {
        const std::string key = some_key(true), stored(VersionHead::kBytes + 1, '\0');
        const SpanVersions rows{span_set_of(KeySpan::of_prefix(key)),
                                {{false, key, stored}, {true, key + "12345678", stored}}};
        ChangeOwnership change{GroupOwnership::read(single_.store, kFirstCommitGroup).value(),
                               rows};
        change.step = HandoverStep{HandoverStep::Kind::kRepair};
        GroupCommit entry;
        switch (next(13)) {
            case 0:
            case 12:
                return handover_entry(rows);
            case 1:
                change.adopted = {rows.keys, {}, {"1"}, SpanVersions::kChunkRecord};
                return encode_entry(change);
            case 2:
                entry.records = {{"G1", encode_fields(rows.versions)}};
                return encode_entry(entry);
            case 3:
                entry.records = {{"L", encode_fields(LeaderIdentity{1, 1})},
                                 {"l", encode_fields(time_)},
                                 {"ha", encode_fields(PreparedHolds::Record{{{key}}, {}})}};
                return encode_entry(entry);
            case 4:
                entry.erased_prefix = GroupLeader::kVoteRecord;
                return encode_entry(entry);
            case 5:
                return stage(kFirstCommitGroup);
            case 6:
            case 7:
            case 8:
                return prepare_entry();
            default:
                return resolve_entry();
        }
    }

    std::string_view input_;
    CheckedLogs single_;
    Timestamp time_{100};
    std::array<StagedPart, 2> staged_{};  // the last one of each group
};

}  // namespace aerolith::testing
