#include "cluster/state/commit_checker.h"

#include "cluster/commands/group_commit.h"
#include "cluster/commands/list.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/commit_author.h"
#include "cluster/state/group_cut.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/member_keys.h"
#include "cluster/state/write_rules.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

namespace {

/// Returns 0 if the state does not exist.
Result<std::uint64_t> read_number(MvccStore& store, std::string_view name) {
    std::string value;
    if (!TRY(store.get_state(name, value))) return std::uint64_t{0};
    return ByteReader(value).get<std::uint64_t>();
}

Result<std::uint64_t> read_commit_slot(MvccStore& store, std::string_view name) {
    const std::uint64_t floor = TRY(read_number(store, state_names::kCommitSlotFloor));
    const std::uint64_t used_at = TRY(read_number(store, name));
    return std::max(floor, used_at);
}

Result<CommitChecker::LastHolders> read_last_holders(MvccStore& store, std::uint32_t table) {
    CommitChecker::LastHolders last{};
    std::string value;
    if (!TRY(store.get_state(state_names::table_locks(table), value))) return last;
    ByteReader reader(value);
    for (Timestamp& holder : last) holder.value = TRY(reader.get<std::uint64_t>());
    return last;
}

bool conflicts(const TableLockCondition& lock, const CommitChecker::LastHolders& last) {
    for (unsigned mode = 1; mode <= last.size(); ++mode) {
        if ((lock.conflicts >> mode & 1u) != 0 && last[mode - 1] > lock.since) return true;
    }
    return false;
}

/// Returns the keys that belong to commit groups. A faulty leader can log a commit that writes them here.
Result<SpanSet> forbidden_keys(MvccStore& store) {
    return TRY(stored_commit_groups(store)) > 0 ? keys_outside_system_group() : SpanSet();
}

/// Returns whether checks read the written row from the store, where the writes of their own batch are missing.
bool is_read_by_commit_checks(const EncodedWrite& write) {
    const std::string_view key = write.key;
    if (key.starts_with(kDecisionIndexPrefix)) return write.effect != WriteEffect::kInsertNew;
    if (key.starts_with(kJournalIndexPrefix) || key.starts_with(kVoteIndexPrefix) ||
        is_unstamped_ledger_head(key) || key.size() < sizeof(std::uint32_t))
        return false;
    const auto index = load_big<std::uint32_t>(key.data());
    return index < kFirstUserIndexId || index == kLedgerBlockIndex;
}

}  // namespace

Result<bool> still_holds(MvccStore& store, const TableLockCondition& lock) {
    return !conflicts(lock, TRY(read_last_holders(store, lock.table)));
}

Result<CommitTicket> next_ticket(MvccStore& store, std::uint64_t node, std::uint32_t slot) {
    return CommitTicket{slot, TRY(read_commit_slot(store, state_names::commit_slot(node, slot)))};
}

Result<Timestamp> closed_timestamp(MvccStore& store) {
    return Timestamp{TRY(read_number(store, state_names::kTimestampHighWater))};
}

bool CommitChecker::needs_own_batch(std::string_view entry) {
    const Result<CheckedCommit> command = CheckedCommit::of_entry(entry);
    if (!command.ok() || !command->conditions.reads.empty()) return true;
    if (command->inner.empty()) return false;
    const Result<std::string_view> writes = writes_of(command->inner);
    if (!writes.ok()) return true;  // it has parts
    for (ByteReader reader(*writes); !reader.at_end();) {
        const Result<EncodedWrite> write = read_write(reader);
        if (!write.ok() || is_read_by_commit_checks(*write)) return true;
    }
    return false;
}

Result<CommitChecker::Content> CommitChecker::content_of(std::string_view inner) {
    Content content;
    content.parts.inner = inner;
    ByteReader outer(inner);
    if (TRY(outer.get<CommandKind>()) == CommitParts::kId)
        content.parts = TRY(decode_body<CommitParts>(outer));
    content.parts.staged.step =
        LoggedParts::Step::kWrite;  // ingestion would skip the checks of keys
    content.writes = TRY(writes_of(content.parts.inner));
    content.commit = TRY(commit_timestamp_of(content.parts.inner));
    return content;
}

Result<CommitDecision> CommitChecker::apply(std::string_view entry, std::uint64_t term) {
    const CheckedCommit command = TRY(CheckedCommit::of_entry(entry));
    const CommitTicket& ticket = command.conditions.ticket;
    CommitDecision decision{command.origin, ticket, context_.index(), term};
    if (guards_.on(SigningGuards::kAuthor)) {
        const auto show_progress = [this] { return context_.write_so_far(); };
        if (const auto rejection =
                TRY(check_commit_author(store_, signing_, command, show_progress))) {
            decision.verdict = *rejection;
            return decision;
        }
    }
    const std::string slot_name = state_names::commit_slot(command.origin.node, ticket.slot);
    std::uint64_t& used_at = *TRY(slot(slot_name));
    // A large commit is written in several steps, and the slot goes with the first. After a crash
    // between two steps the store has some of its rows, so it must not be checked again.
    const bool is_resumed = used_at == context_.index();
    const bool has_ticket = used_at == ticket.previous || !guards_.on(SigningGuards::kTickets);

    std::optional<Content> content;
    if (!command.inner.empty()) content = TRY(content_of(command.inner));
    if (!content)
        decision.verdict = CommitVerdict::kAbandoned;
    else if (is_resumed)
        decision.verdict = CommitVerdict::kCommitted;
    else if (!TRY(is_in_order(content->commit)))
        decision.verdict = CommitVerdict::kTimestampTooLow;
    else if (!has_ticket)
        decision.verdict = CommitVerdict::kTicketUsed;
    else
        decision.verdict = TRY(check(command.conditions, *content));
    if (decision.verdict == CommitVerdict::kCommitted && !is_resumed)
        TRY(check_authority(command, *content, decision));

    const bool commits = decision.verdict == CommitVerdict::kCommitted;
    if (has_ticket) {
        used_at = context_.index();
        context_.put_state(slot_name, encode_fields(used_at));
    }
    if (commits) TRY(commit(command.conditions, *content));
    return decision;
}

Status CommitChecker::for_all_writes(const Content& content,
                                     const std::function<Status(std::string_view)>& then) {
    TRY(content.parts.staged.for_each(context_, then));
    return then(content.writes);
}

Result<CommitVerdict> CommitChecker::check(const CommitConditions& conditions,
                                           const Content& content) {
    for (const TableLockCondition& lock : conditions.locks) {
        if (guards_.on(SigningGuards::kTableLocks) &&
            conflicts(lock, *TRY(last_holders(lock.table))))
            return CommitVerdict::kTableLocked;
    }
    bool versions_match = true;
    TRY(for_all_writes(content, [&](std::string_view writes) -> Status {
        if (versions_match && guards_.on(SigningGuards::kVersions))
            versions_match = TRY(versions_hold(writes));
        return {};
    }));
    if (!versions_match) return CommitVerdict::kRowChanged;
    for (const ReadCondition& read : conditions.reads) {
        if (guards_.on(SigningGuards::kReads) && !TRY(holds(read, conditions.snapshot)))
            return CommitVerdict::kReadChanged;
    }
    if (!guards_.on(SigningGuards::kHeldLocks)) return CommitVerdict::kCommitted;
    return traces_.check(conditions, [&](std::string_view key) -> Result<std::optional<Timestamp>> {
        if (TRY(forbidden_keys(store_)).contains(key)) return std::optional<Timestamp>();
        return std::optional(TRY(newest_version(key)));
    });
}

Status CommitChecker::check_authority(const CheckedCommit& command, const Content& content,
                                      CommitDecision& decision) {
    const std::uint64_t node = command.origin.node;
    TRY(for_all_writes(content, [&](std::string_view writes) -> Status {
        if (decision.verdict == CommitVerdict::kCommitted)
            decision.verdict = TRY(check_decision_author(store_, writes, node, guards_));
        return {};
    }));
    if (decision.verdict != CommitVerdict::kCommitted) return {};
    decision.detail = TRY(find_violation_of_cut(command.conditions, content));
    if (!decision.detail.empty()) decision.verdict = CommitVerdict::kNotAuthorized;
    if (decision.verdict != CommitVerdict::kCommitted || !authority_) return {};
    ByteReader body(content.parts.inner.substr(sizeof(CommandKind)));
    const WriteTransaction transaction = TRY(WriteTransaction::decode(body));
    const SignedCommit commit{
        node, command.author.role, content.commit, transaction.dropped_indexes,
        [&](const SignedCommit::Visitor& visit) { return for_all_writes(content, visit); }};
    decision.detail = TRY(authority_->find_violation(commit));
    if (!decision.detail.empty()) decision.verdict = CommitVerdict::kNotAuthorized;
    return {};
}

// A cut is the only write of its commit, so no other decision has its timestamp.
Result<std::string> CommitChecker::find_violation_of_cut(const CommitConditions& conditions,
                                                         const Content& content) {
    bool has_cut = false;
    TRY(for_all_writes(content, [&](std::string_view writes) {
        return for_each_write(writes, [&](WriteEffect effect, std::string_view key, auto) {
            has_cut |= effect != WriteEffect::kDelete && is_cut_key(key);
            return Status();
        });
    }));
    if (!has_cut) return std::string();
    const std::string invalid = "The members of the commit group have not signed the cut.";
    if (!content.parts.staged.parts.empty()) return invalid;
    ByteReader reader(content.writes);
    const EncodedWrite write = TRY(read_write(reader));
    const Result<GroupCut> cut = decode_fields<GroupCut>(write.row);
    if (!reader.at_end() || !cut.ok() ||
        (guards_.on(SigningGuards::kCutSignatures) &&
         !TRY(is_confirmed_cut(store_, signing_, write.key, *cut, conditions))))
        return invalid;
    // Each gateway needs the same authority as for a decision of its own.
    for (const GroupCut::Author& author : cut->authors) {
        if (TRY(has_revoked_key(store_, author.gateway)))
            return fmt::format("Node {} has been removed or quarantined.", author.gateway);
        if (!authority_) continue;
        std::string decision;
        append_write(decision, {WriteEffect::kInsertNew,
                                Timestamp(),
                                decision_key(group_of_decision_key(write.key),
                                             number_of_decision_key(write.key)),
                                encode_fields(CommittedShare{author.gateway, {}, author.scope}),
                                {}});
        std::string violation = TRY(authority_->find_violation(
            {author.gateway,
             author.role,
             content.commit,
             {},
             [&](const SignedCommit::Visitor& visit) { return visit(decision); }}));
        if (!violation.empty()) return violation;
    }
    return std::string();
}

Result<bool> CommitChecker::is_in_order(Timestamp commit) {
    if (!guards_.on(SigningGuards::kTimestamps)) return true;
    if (!closed_) closed_ = TRY(closed_timestamp(store_));
    return commit > std::max(*closed_, context_.newest_commit());
}

// A live row that is no newer than the snapshot was in the snapshot. If all rows are, and they are
// as many, the range is unchanged.
Result<bool> CommitChecker::holds(const ReadCondition& read, Timestamp snapshot) {
    if (TRY(forbidden_keys(store_)).first_within({read.start, read.end})) return false;
    std::uint64_t count = 0;
    const auto rows = store_.engine().iterate(Family::kRows, read.start, read.end);
    for (rows->seek(read.start); rows->valid(); rows->next()) {
        if (is_journal_key(rows->key())) continue;
        const VersionHead head = TRY(read_version_head(rows->value()));
        if (!head.deleted && (head.timestamp > snapshot || ++count > read.rows)) return false;
    }
    TRY(rows->status());
    return count == read.rows;
}

Result<bool> CommitChecker::versions_hold(std::string_view writes) {
    const SpanSet foreign = TRY(forbidden_keys(store_));
    for (ByteReader reader(writes); !reader.at_end();) {
        const EncodedWrite write = TRY(read_write(reader));
        if (foreign.contains(write.key)) return false;
        if (!write.replaces || is_journal_key(write.key)) continue;
        if (TRY(newest_version(write.key)) != *write.replaces) return false;
    }
    return true;
}

Result<Timestamp> CommitChecker::newest_version(std::string_view key) {
    if (is_journal_key(key)) return Timestamp();
    if (const auto found = versions_.find(key); found != versions_.end()) return found->second;
    const MvccStore::Version stored = TRY(store_.latest(key, row_));
    return stored.found && !stored.deleted ? stored.commit : Timestamp();
}

Status CommitChecker::commit(const CommitConditions& conditions, const Content& content) {
    for (const TableLockCondition& lock : conditions.locks) {
        if (lock.mode == 0) continue;
        LastHolders& last = *TRY(last_holders(lock.table));
        const bool is_barrier = lock.conflicts == 0;
        Timestamp& held_until = last[lock.mode - 1u];
        held_until = std::max(held_until,
                              is_barrier ? std::min(lock.since, content.commit) : content.commit);
        std::string value;
        for (const Timestamp holder : last) append_little(value, holder.value);
        context_.put_state(state_names::table_locks(lock.table), value);
    }
    TRY(traces_.record(conditions, content.commit));
    // An entry with parts is the last of its batch.
    if (content.parts.staged.parts.empty()) {
        TRY(for_each_write(content.writes, [&](WriteEffect effect, std::string_view key, auto) {
            const bool deletes = effect == WriteEffect::kDelete || effect == WriteEffect::kMove;
            if (is_unstamped_ledger_head(key))
                key = context_.keep(with_big_endian(key, content.commit.value));
            versions_[key] = deletes ? Timestamp() : content.commit;
            return Status();
        }));
    }
    return content.parts.apply(context_);
}

Result<std::uint64_t*> CommitChecker::slot(const std::string& name) {
    const auto [found, is_new] = slots_.try_emplace(name);
    if (is_new) found->second = TRY(read_commit_slot(store_, name));
    return &found->second;
}

Result<CommitChecker::LastHolders*> CommitChecker::last_holders(std::uint32_t table) {
    const auto [found, is_new] = tables_.try_emplace(table);
    if (is_new) found->second = TRY(read_last_holders(store_, table));
    return &found->second;
}

}  // namespace aerolith
