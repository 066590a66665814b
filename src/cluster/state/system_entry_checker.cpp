#include "cluster/state/system_entry_checker.h"

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/digest_plan.h"
#include "cluster/commands/list.h"
#include "cluster/placement/placement_check.h"
#include "cluster/placement/tolerance_check.h"
#include "cluster/signing/evidence.h"
#include "cluster/state/governed_state.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/member_keys.h"
#include "cluster/state/write_rules.h"
#include "storage/cache/index_summary.h"

namespace aerolith {
namespace {

/// Verifies with the members' recorded keys, so that all replicas agree. It signs nothing.
class RecordedKeyVerifier final : public Signatures {
  public:
    RecordedKeyVerifier(const Signatures& own, MemberKeys keys)
        : own_(own), keys_(std::move(keys)) {}

    Ed25519Signature sign(std::string_view) const override { return {}; }
    PublicKey own_key() const override { return {}; }
    bool verify(const PublicKey& key, std::string_view bytes,
                const Ed25519Signature& signature) const override {
        return own_.verify(key, bytes, signature);
    }
    bool is_of(RaftNode node, std::string_view bytes,
               const Ed25519Signature& signature) const override {
        return keys_.contains(node) && verify(keys_.at(node), bytes, signature);
    }

  private:
    const Signatures& own_;
    const MemberKeys keys_;
};

/// Checks one entry. A rule is a line in the table of rule_of(), with overloads of has_valid_fields() for the part that
/// does not depend on the state, and of check() for the rest.
class SystemEntryChecker {
  public:
    using Verdict = SystemEntryVerdict;

    SystemEntryChecker(MvccStore& store, std::string_view entry,
                       const std::function<void()>& on_progress, const SigningOptions& signing)
        : store_(store), entry_(entry), on_progress_(on_progress), signing_(signing) {}

    /// Rejects the kinds without a rule, which would change rows without the checks of a CheckedCommit.
    static bool is_well_formed(std::string_view entry) {
        const Rule* rule = rule_of(entry);
        return rule && rule->is_well_formed(entry);
    }

    Result<Verdict> run() {
        if (!is_well_formed(entry_)) return Verdict::kRejected;
        const auto check = rule_of(entry_)->check;
        if (!check) return Verdict::kAccepted;
        return (this->*check)();
    }

    /// Returns nullopt unless `entry` is a complete entry of this type.
    template <class T>
    static std::optional<T> decode(std::string_view entry) {
        if (!is_entry_of(T::kId, entry)) return std::nullopt;
        ByteReader reader(entry.substr(sizeof(CommandKind)));
        Result<T> command = decode_body<T>(reader);
        if (!command.ok()) return std::nullopt;
        return std::move(*command);
    }

    /// Checks the part of a transaction that is in the entry, and adds its writes to `decisions`.
    static bool is_valid(const WriteTransaction& transaction, DecisionWrites& decisions) {
        for (ByteReader ids(transaction.dropped_indexes); !ids.at_end();) {
            // The keys of the highest id have no upper bound.
            const auto id = ids.get<std::uint32_t>().value();
            if (id == UINT32_MAX || id == kJournalIndex || id == index_of_key(kDecisionIndexPrefix))
                return false;
        }
        return are_valid_writes(transaction.writes) &&
               have_distinct_keys(transaction.writes, transaction.commit) &&
               decisions.add(transaction.writes);
    }

  private:
    struct Rule {
        CommandKind kind;
        bool (*is_well_formed)(std::string_view entry);
        Result<Verdict> (SystemEntryChecker::*check)() = nullptr;
    };

    static const Rule* rule_of(std::string_view entry) {
        using Self = SystemEntryChecker;
        static constexpr Rule kRules[] = {
            {CheckedCommit::kId, is_well_formed_commit, &Self::check_commit},
            {GroupCommit::kId, decodes<GroupCommit>},
            {TimestampAdvance::kId, decodes<TimestampAdvance>},
            {SequenceAdvance::kId, decodes<SequenceAdvance>},
            {SequenceDrop::kId, decodes<SequenceDrop>},
            {DropLocks::kId, decodes<DropLocks>},
            {DropIndex::kId, decodes<DropIndex>, &Self::decode_and_check<DropIndex>},
            {SetEvidence::kId, decodes<SetEvidence>, &Self::decode_and_check<SetEvidence>},
            {TakeDigests::kId, decodes<TakeDigests>, &Self::decode_and_check<TakeDigests>},
            {SetDigests::kId, decodes<SetDigests>},
            {SetGroupPlacement::kId, decodes<SetGroupPlacement>,
             &Self::decode_and_check<SetGroupPlacement>},
            {SetGroupRepairs::kId, decodes<SetGroupRepairs>,
             &Self::decode_and_check<SetGroupRepairs>},
        };
        for (const Rule& rule : kRules)
            if (is_entry_of(rule.kind, entry)) return &rule;
        return nullptr;
    }

    static Verdict ignore_unless(bool is_valid) {
        return is_valid ? Verdict::kAccepted : Verdict::kIgnored;
    }

    template <class T>
    static bool decodes(std::string_view entry) {
        const std::optional<T> command = decode<T>(entry);
        return command && has_valid_fields(*command);
    }
    static bool has_valid_fields(const auto&) { return true; }
    template <class T>
    Result<Verdict> decode_and_check() {
        return check(decode<T>(entry_).value());
    }

    // The leader answers for the structure of a commit, and the gateway for its writes and parts.
    static bool is_well_formed_commit(std::string_view entry) {
        const Result<CheckedCommit> command = CheckedCommit::of_entry(entry);
        if (!command.ok() || command->inner.empty()) return command.ok();
        const std::optional<CommitParts> large = decode<CommitParts>(command->inner);
        return decode<WriteTransaction>(large ? large->inner : command->inner) &&
               (!large || names_parts_once(large->staged));
    }

    Result<Verdict> check_commit() {
        const std::string_view inner = TRY(CheckedCommit::of_entry(entry_)).inner;
        if (inner.empty()) return Verdict::kAccepted;
        const std::optional<CommitParts> large = decode<CommitParts>(inner);
        const auto transaction = decode<WriteTransaction>(large ? large->inner : inner);
        DecisionWrites decisions;
        if (!is_valid(*transaction, decisions) ||
            (large && !TRY(has_valid_parts(large->staged, decisions))))
            return Verdict::kIgnored;
        return ignore_unless(TRY(decisions.are_allowed(store_)));
    }

    static bool names_parts_once(const LoggedParts& staged) {
        std::set<std::string_view> names;
        for (const LoggedParts::Part& part : staged.parts) names.insert(part.name);
        return staged.step == LoggedParts::Step::kWrite && !names.empty() &&
               names.size() == staged.parts.size();
    }

    Result<bool> has_valid_parts(const LoggedParts& staged, DecisionWrites& decisions) {
        std::string value;
        for (const StoredPart& part : staged.stored(kSystemGroup)) {
            if (!TRY(store_.get_state(part.name, value))) return false;
            const Result<std::string_view> writes = part.writes_in(value);
            if (!writes.ok() || !are_valid_writes(*writes) || !decisions.add(*writes)) return false;
            if (on_progress_) on_progress_();
        }
        return true;
    }

    static bool has_valid_fields(const GroupCommit& command) {
        const auto is_of_part = [](const GroupCommit::Record& record) {
            return record.name.starts_with(LoggedParts::kWritesRecord) ||
                   record.name.starts_with(LoggedParts::kHeadRecord);
        };
        return command.commit == Timestamp() && command.writes.empty() &&
               command.erased_prefix.empty() && !command.logged &&
               command.staged.step == LoggedParts::Step::kNone && command.staged.parts.empty() &&
               std::ranges::all_of(command.records, is_of_part);
    }

    // VACUUM and the background maintenance can purge the same index.
    Result<Verdict> check(const DropIndex& command) {
        std::string mark;
        if (TRY(store_.get_state(state_names::dropped_index(command.dropped_at, command.index_id),
                                 mark)))
            return ignore_unless(TRY(has_retention_passed(command)));
        return command.dropped_at <= TRY(read_newest_purge(store_)) ? Verdict::kIgnored
                                                                    : Verdict::kRejected;
    }

    /// Checks the table option `retention`; see txn/cleanup/retention.h. The default retention is a setting of each node.
    Result<bool> has_retention_passed(const DropIndex& command) {
        const std::int64_t elapsed_millis =
            (TRY(decided_through(store_)).wall_micros() - command.dropped_at.wall_micros()) / 1000;
        const std::string index = keys_of_index(command.index_id).start;
        const KeySpan span = keys_of_index(kRetentionIndex);
        const auto rows = store_.engine().iterate(Family::kRows, span.start, span.end);
        for (rows->seek(span.start); rows->valid(); rows->next()) {
            const VersionHead head = TRY(read_version_head(rows->value()));
            if (head.deleted || !rows->key().ends_with(index) ||
                head.timestamp >= command.dropped_at)
                continue;
            const auto millis =
                ByteReader(rows->value().substr(VersionHead::kBytes)).get<std::int64_t>();
            // retain_for_slots() stores one millisecond.
            if (millis.ok() && *millis > 1 && *millis > elapsed_millis) return false;
        }
        TRY(rows->status());
        return true;
    }

    // Two leaders can record one conviction, and a leader may know a key that is not recorded.
    Result<Verdict> check(const SetEvidence& command) {
        const Result<Evidence> evidence = decode_evidence(command.evidence);
        const RecordedKeyVerifier keys(*signing_.signatures, TRY(read_member_keys(store_)));
        const auto is_proof = [&](const Result<Evidence>& each) {
            return each.ok() && convicts(each->context(signing_.cluster), keys, *each);
        };
        // Evidence from an unchecked log may be invalid.
        std::string stored;
        if (TRY(store_.get_state(state_names::evidence(command.node), stored)) &&
            is_proof(decode_evidence(stored)))
            return Verdict::kIgnored;
        return ignore_unless(is_proof(evidence));
    }

    static bool has_valid_fields(const SetEvidence& command) {
        const Result<Evidence> evidence = decode_evidence(command.evidence);
        return evidence.ok() && evidence->accused() == command.node;
    }

    static bool has_valid_fields(const TakeDigests& command) {
        return decode_plan(command.plan).ok();
    }

    Result<Verdict> check(const TakeDigests& command) {
        constexpr std::size_t kMaxErasedRecords = 1u << 20;
        const DigestPlan plan = TRY(decode_plan(command.plan));
        if (command.forgotten.size() * command.nodes.size() > kMaxErasedRecords)
            return Verdict::kIgnored;
        const auto at =
            ByteReader(command.plan.substr(encode_plan(plan).size())).get<std::uint64_t>();
        // The first commit groups can begin after the leader has made the plan.
        if (!at.ok()) return ignore_unless(TRY(stored_commit_groups(store_)) == 0);
        return ignore_unless(Timestamp{*at} <= TRY(decided_through(store_)));
    }

    static bool has_valid_fields(const SetDigests& command) {
        const Result<NodeDigests> digests = decode_digests(command.digests);
        return digests.ok() && digests->index == command.index && digests->node == command.node;
    }

    // The leader relays the keys and labels of a gateway's request.
    Result<Verdict> check(const SetGroupPlacement& command) {
        if (!TRY(is_valid_placement(store_, command))) return Verdict::kIgnored;
        if (!signing_.guards.on(SigningGuards::kJustifiedPlacement)) return Verdict::kAccepted;
        const std::set<RaftNode> members = TRY(read_member_ids(store_));
        return ignore_unless(TRY(keeps_fault_tolerance(store_, command, members)));
    }

    // No repair begins in byzantine mode, but the leader continues those from before a change of mode.
    static bool has_valid_fields(const SetGroupRepairs& command) { return command.removed.empty(); }
    Result<Verdict> check(const SetGroupRepairs& command) {
        std::set<std::uint64_t> unfinished;
        for (const GroupRepair& repair : TRY(read_group_repairs(store_)))
            if (!repair.is_finished) unfinished.insert(repair.group);
        return ignore_unless(std::ranges::all_of(command.repairs, [&](const GroupRepair& repair) {
            return unfinished.contains(repair.group);
        }));
    }

    MvccStore& store_;
    const std::string_view entry_;
    const std::function<void()>& on_progress_;
    const SigningOptions& signing_;
};

}  // namespace

Result<SystemEntryVerdict> check_system_entry(MvccStore& store, const LogRecord& entry,
                                              const SigningOptions& signing,
                                              const std::function<void()>& on_progress) {
    if (entry.kind != LogRecordKind::kEntry || entry.data.empty())
        return SystemEntryVerdict::kAccepted;
    if (GovernedState::covers(entry.data))
        return TRY(GovernedState::read(store)).check(entry.data, signing);
    return SystemEntryChecker(store, entry.data, on_progress, signing).run();
}

bool is_well_formed_system_entry(std::string_view entry) {
    if (!GovernedState::covers(entry)) return SystemEntryChecker::is_well_formed(entry);
    if (is_entry_of(SetReplication::kId, entry))
        return SystemEntryChecker::decode<SetReplication>(entry).has_value();
    // The empty state rejects the other kinds only for their bytes.
    return GovernedState().check(entry, SigningOptions()) != SystemEntryVerdict::kRejected;
}

Error malformed_proposal() {
    return Error(SqlState::kProtocolViolation,
                 "could not log the request: the replicas would reject its entry as malformed");
}

bool is_accepted_in_any_state(std::string_view entry) {
    const Result<CheckedCommit> command = CheckedCommit::of_entry(entry);
    if (!command.ok() || command->inner.empty()) return command.ok();
    const auto transaction = SystemEntryChecker::decode<WriteTransaction>(command->inner);
    DecisionWrites decisions;
    return transaction && SystemEntryChecker::is_valid(*transaction, decisions) &&
           !decisions.deletes();
}

}  // namespace aerolith
