#include "cluster/state/group_entry_checker.h"

#include "cluster/commands/change_ownership.h"
#include "cluster/commands/command.h"
#include "cluster/commands/group_commit.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/checked_share.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/lock_traces.h"
#include "cluster/state/ownership_checker.h"
#include "cluster/state/snapshot_transfer.h"
#include "cluster/state/state_names.h"
#include "cluster/state/write_rules.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {
namespace {

class GroupEntryChecker {
  public:
    using Kind = GroupEntryVerdict::Kind;

    GroupEntryChecker(MvccStore& store, const LogRecord& entry, std::uint64_t mode_changes,
                      LeaderRecordCheck check_leader_records, SigningGuards guards)
        : store_(store),
          entry_(entry),
          mode_changes_(mode_changes),
          check_leader_records_(check_leader_records),
          guards_(guards) {}

    Result<GroupEntryVerdict> run() {
        const Kind kind = TRY(check());
        if (kind != Kind::kAccepted || entry_.kind == LogRecordKind::kBarrier)
            return GroupEntryVerdict{kind, {}, offence_};
        std::ranges::move(added_, std::back_inserter(command_.records));
        if (check_leader_records_ && guards_.on(SigningGuards::kValidEntries) &&
            !check_leader_records_(command_, entry_.index, shares_))
            return GroupEntryVerdict{Kind::kRejected};
        return GroupEntryVerdict{
            kind, added_.empty() ? std::string(entry_.data) : encode_entry(command_), offence_};
    }

  private:
    using Record = GroupCommit::Record;

    Kind reject_and_accuse() {
        offence_ = AttestationKind::kInvalidEntry;
        return Kind::kRejected;
    }

    Result<Kind> check() {
        if (entry_.kind != LogRecordKind::kEntry || entry_.data.empty()) return Kind::kAccepted;
        epoch_ = TRY(read_checked_epoch(store_, entry_.group));
        if (!epoch_ && !begins_entry_checks(entry_.data)) return Kind::kAccepted;
        ByteReader reader(entry_.data);
        const Result<CommandKind> kind = reader.get<CommandKind>();
        if (!kind.ok()) return reject_and_accuse();
        if (*kind == ChangeOwnership::kId) return check_ownership(reader);
        if (*kind != GroupCommit::kId) return reject_and_accuse();
        Result<GroupCommit> command = decode_body<GroupCommit>(reader);
        if (!command.ok()) return reject_and_accuse();
        command_ = std::move(*command);
        if (const std::optional<CheckedEpoch> next = epoch_of_entry(entry_.data))
            return check_epoch(next->changes);
        return check_records();
    }

    Result<Kind> check_epoch(std::uint64_t next) {
        const std::string prefix =
            state_names::group_record(entry_.group, checked_records::kPrepare);
        const auto prepared = store_.iterate_state(prefix);
        prepared->seek(prefix);
        TRY(prepared->status());
        if (prepared->valid() || (epoch_ && next <= *epoch_)) return Kind::kRejected;
        return mode_changes_ < next ? Kind::kTooEarly : Kind::kAccepted;
    }

    /// Votes, lock records, prepared and revoked locks, the leader's identity and handover chunks change no row.
    static bool is_unprotected(std::string_view name) {
        return !name.empty() &&
               std::string_view("vlhrLG").find(name.front()) != std::string_view::npos;
    }

    Result<Kind> check_records() {
        using namespace checked_records;
        if (!command_.writes.empty() ||
            !(command_.erased_prefix.empty() || is_unprotected(command_.erased_prefix)))
            return Kind::kRejected;
        std::vector<Record*> records;
        for (Record& record : command_.records)
            if (!is_unprotected(record.name)) records.push_back(&record);
        if (command_.commit != Timestamp()) {
            if (records.empty() || records[0] != &command_.records[0] || !records[0]->value.empty())
                return Kind::kRejected;
            if (records.size() == 1 && records[0]->name.starts_with(kPrepare))
                return check_resolve(records[0]->name.substr(1));
            return Kind::kRejected;
        }
        // Files from an announcement could miss the conflicting commits that a faulty leader logs after it.
        if (command_.logged || names_parts()) return Kind::kRejected;
        shares_ = TRY(read_checked_shares(store_, entry_.group));
        if (are_pair(records, kPrepare, kShare)) return check_prepare(*records[0], *records[1]);
        if (records.size() == 1 && records[0]->name == kFence) return check_fence(*records[0]);
        for (const Record* record : records)
            if (!TRY(may_change_part(*record))) return Kind::kRejected;
        return Kind::kAccepted;
    }

    Result<Kind> check_fence(const Record& record) {
        const Result<Timestamp> fence = decode_fields<Timestamp>(record.value);
        if (!fence.ok()) return Kind::kRejected;
        const Timestamp earlier = TRY(read_group_fence(store_, entry_.group));
        if (*fence < earlier) added_.push_back({record.name, encode_fields(earlier)});
        return Kind::kAccepted;
    }

    static bool are_pair(const std::vector<Record*>& records, const char* first,
                         const char* second) {
        return records.size() == 2 && records[0]->name.starts_with(first) &&
               records[1]->name == second + records[0]->name.substr(1);
    }

    Result<bool> may_change_part(const Record& record) {
        const bool has_writes = record.name.starts_with(LoggedParts::kWritesRecord);
        if (!has_writes && !record.name.starts_with(LoggedParts::kHeadRecord)) return false;
        const std::string part = record.name.substr(1);
        if (share_with(part)) return false;
        if (!has_writes) return true;
        added_.push_back({checked_records::kPartSummary + part, {}});
        if (record.value.empty()) return true;
        const Result<std::string_view> writes = ByteReader(record.value).get_string();
        if (!writes.ok() || !are_valid_writes(*writes)) return false;
        const auto spans =
            spans_of_writes(*writes, TRY(GroupOwnership::read(store_, entry_.group)).owned);
        if (!spans.ok() || !*spans) return false;
        added_.back().value = encode_fields(
            StagedPartSummary{LoggedWrites::hash(*writes), **spans, indexes_of_writes(*writes)});
        return true;
    }

    Result<Kind> check_prepare(const Record& prepare, Record& description) {
        const std::string name = prepare.name.substr(1);
        const Result<std::string_view> writes = ByteReader(prepare.value).get_string();
        ByteReader reader(description.value);
        const Result<CheckedShare> proposed = decode_body<CheckedShare>(reader);
        if (!writes.ok() || !are_valid_writes(*writes) || !proposed.ok() ||
            shares_.contains(name) || proposed->locks.size() > CheckedShare::kMaxLocks)
            return Kind::kRejected;
        CheckedShare share{proposed->parts, proposed->reads, entry_.index};
        share.gateway = gateway_of_commit(name);
        share.scope.indexes = indexes_of_writes(*writes);
        std::vector<std::string> digests;
        for (const std::string& part : share.parts) {
            const std::optional<StagedPartSummary> summary = TRY(summary_of(part));
            if (!summary || share_with(part)) return Kind::kRejected;
            digests.push_back(summary->digest);
            share.scope.indexes.insert(summary->indexes.begin(), summary->indexes.end());
            for (const KeySpan& span : summary->spans) share.staged.add(span);
        }
        const GroupOwnership ownership = TRY(GroupOwnership::read(store_, entry_.group));
        if (!is_within(share, *writes, ownership.owned)) return Kind::kRejected;
        share.locks = proposed->locks;
        if (TRY(conflicts_with_earlier_holder(share.locks)))
            offence_ = AttestationKind::kConflictingLocks;
        share.digest = digest_of_share(*writes, digests, share.reads, share.locks);
        share.clock = ownership.clock;
        if (guards_.on(SigningGuards::kFence))
            share.fence = TRY(read_group_fence(store_, entry_.group));
        if (share.scope.indexes.contains(kLedgerBlockIndex))
            TRY(add_changed_ledgers(share, *writes));
        description.value = encode_fields(share);
        shares_[name] = std::move(share);
        std::vector<std::string> names;
        for (const auto& each : shares_) names.push_back(each.first);
        list_shares(names);
        return Kind::kAccepted;
    }

    /// The leader must have known the pending shares, and the traces up to the last decision that it has resolved.
    Result<bool> conflicts_with_earlier_holder(const std::vector<LockCondition>& locks) {
        for (const auto& [name, other] : shares_)
            if (have_conflicting_locks(locks, other.locks)) return true;
        for (const LockCondition& lock : locks) {
            const std::optional<Timestamp> commit =
                TRY(LockTraces::find_conflict(store_, lock)).commit;
            std::string applied;
            if (commit && TRY(store_.get_state(state_names::applied(entry_.group), applied)) &&
                *commit <= TRY(decode_applied(applied)).commit)
                return true;
        }
        return false;
    }

    /// Adds the ledgers to the share's scope in which it changes a block that exists, or that a pending share writes.
    Status add_changed_ledgers(CheckedShare& share, std::string_view writes) {
        std::set<std::string, std::less<>> pending;
        for (const auto& [name, other] : shares_) {
            if (!other.scope.indexes.contains(kLedgerBlockIndex)) continue;
            const std::string other_writes = TRY(writes_of_share(name));
            TRY(for_each_block(other, other_writes, [&](const EncodedWrite& write) {
                pending.emplace(write.key);
                return Status();
            }));
        }
        RowBuffer row;
        return for_each_block(share, writes, [&](const EncodedWrite& write) -> Status {
            const MvccStore::Version stored = TRY(store_.latest(write.key, row));
            if ((!stored.found || stored.deleted) && !pending.contains(write.key)) return {};
            const bool deletes =
                write.effect == WriteEffect::kDelete || write.effect == WriteEffect::kMove;
            (deletes ? share.scope.truncated_ledgers : share.scope.rewritten_ledgers)
                .insert(load_big<std::uint32_t>(write.key.data() + sizeof(kLedgerBlockIndex)));
            return {};
        });
    }

    /// Visits the share's writes to ledger blocks. `writes` are those of its `Prepare`.
    Status for_each_block(const CheckedShare& share, std::string_view writes,
                          const std::function<Status(const EncodedWrite&)>& visit) {
        const auto visit_all = [&](std::string_view encoded) -> Status {
            for (ByteReader reader(encoded); !reader.at_end();) {
                const EncodedWrite write = TRY(read_write(reader));
                if (is_ledger_block_key(write.key)) TRY(visit(write));
            }
            return {};
        };
        for (const std::string& part : share.parts) {
            const std::optional<std::string> staged =
                TRY(read_record_writes(store_, entry_.group, LoggedParts::kWritesRecord + part));
            if (staged) TRY(visit_all(*staged));
        }
        return visit_all(writes);
    }

    bool names_parts() const {
        return command_.staged.step != LoggedParts::Step::kNone || !command_.staged.parts.empty();
    }

    /// Returns whether the entry commits exactly the parts of the share, and makes it erase their summaries.
    Result<bool> commits_parts_of(const CheckedShare& share) {
        if (share.parts.empty()) return !names_parts();
        if (!command_.staged.commits() ||
            !std::ranges::equal(command_.staged.parts, share.parts, {}, &LoggedParts::Part::name))
            return false;
        for (const auto& [name, digest] : command_.staged.parts) {
            const std::optional<StagedPartSummary> summary = TRY(summary_of(name));
            if (!summary || summary->digest != digest) return false;
            added_.push_back({checked_records::kPartSummary + name, {}});
        }
        return true;
    }

    Result<Kind> check_resolve(const std::string& name) {
        std::vector<std::string> names = TRY(read_checked_share_names(store_, entry_.group));
        const std::optional<CheckedShare> share =
            TRY(read_checked_share(store_, entry_.group, name));
        if (std::erase(names, name) == 0 || !share) return Kind::kRejected;
        const std::string writes = TRY(writes_of_share(name));
        bool applies_all = command_.logged ? command_.logged->digest == LoggedWrites::hash(writes)
                                           : writes.empty();
        if (!TRY(commits_parts_of(*share))) applies_all = false;
        added_.push_back({checked_records::kShare + name, {}});
        list_shares(names);
        return check_outcome(*share, applies_all, !command_.logged && !names_parts());
    }

    /// The flags specify for which of the two outcomes the entry is correct.
    Result<Kind> check_outcome(const CheckedShare& share, bool fits_commit, bool fits_abort) {
        const std::uint64_t replacements = store_.replacements();
        if (TRY(last_system_commit(store_)) < command_.commit) return Kind::kTooEarly;
        const GroupDecision decision =
            TRY(read_group_decision(store_, entry_.group, share, guards_));
        if (TRY(is_installing_snapshot(store_)) || store_.replacements() != replacements)
            return Kind::kTooEarly;
        if (decision.kind == GroupDecision::Kind::kDeleted) return Kind::kNeedsSnapshot;
        if (decision.at != command_.commit && guards_.on(SigningGuards::kTimestamps))
            return reject_and_accuse();
        if (!guards_.on(SigningGuards::kAbandonment)) return Kind::kAccepted;
        if (decision.kind == GroupDecision::Kind::kCommitted ? fits_commit : fits_abort)
            return Kind::kAccepted;
        // The parts in the entry depend on the gateway's requests.
        return share.parts.empty() ? reject_and_accuse() : Kind::kRejected;
    }

    /// The keys of prepared commits must not move.
    Result<Kind> check_ownership(ByteReader& reader) {
        const Result<ChangeOwnership> change = decode_body<ChangeOwnership>(reader);
        if (!change.ok() ||
            (guards_.on(SigningGuards::kValidEntries) &&
             !TRY(is_valid_ownership_change(store_, entry_.group, *change, guards_))))
            return Kind::kRejected;
        for (const auto& [name, share] : TRY(read_checked_shares(store_, entry_.group)))
            if (!is_within(share, TRY(writes_of_share(name)), change->next.owned))
                return Kind::kRejected;
        return Kind::kAccepted;
    }

    static bool is_within(const CheckedShare& share, std::string_view writes,
                          const SpanSet& owned) {
        const auto is_owned = [&](const KeySpan& span) { return owned.covers(span); };
        const auto spans = spans_of_writes(writes, owned);
        return spans.ok() && *spans && std::ranges::all_of(share.staged, is_owned) &&
               std::ranges::all_of(share.reads, is_owned);
    }

    const CheckedShare* share_with(const std::string& part) const {
        for (const auto& [name, share] : shares_)
            if (std::ranges::count(share.parts, part) > 0) return &share;
        return nullptr;
    }

    Result<std::string> writes_of_share(const std::string& name) {
        return TRY(read_record_writes(store_, entry_.group, checked_records::kPrepare + name))
            .value_or("");
    }

    Result<std::optional<StagedPartSummary>> summary_of(const std::string& part) {
        std::string value;
        if (!TRY(store_.get_state(
                state_names::group_record(entry_.group, checked_records::kPartSummary + part),
                value)))
            return std::optional<StagedPartSummary>();
        ByteReader reader(value);
        return std::optional(TRY(decode_body<StagedPartSummary>(reader)));
    }

    void list_shares(const std::vector<std::string>& names) {
        added_.push_back(
            {checked_records::kShareNames, names.empty() ? std::string() : encode_fields(names)});
    }

    MvccStore& store_;
    const LogRecord& entry_;
    const std::uint64_t mode_changes_;
    const LeaderRecordCheck check_leader_records_;
    const SigningGuards guards_;
    std::optional<std::uint64_t> epoch_;
    CheckedShares shares_;  // not read for a `Resolve`, whose cost would grow with their number
    GroupCommit command_;
    std::optional<AttestationKind> offence_;
    std::vector<Record> added_;  // the records that the members maintain
};

}  // namespace

Result<GroupEntryVerdict> check_group_entry(MvccStore& store, const LogRecord& entry,
                                            std::uint64_t mode_changes,
                                            LeaderRecordCheck check_leader_records,
                                            SigningGuards guards) {
    return GroupEntryChecker(store, entry, mode_changes, check_leader_records, guards).run();
}

}  // namespace aerolith
