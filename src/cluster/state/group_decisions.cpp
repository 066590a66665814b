#include "cluster/state/group_decisions.h"

#include "cluster/commands/command.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/shards/group_directory.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/checked_share.h"
#include "cluster/state/commit_checker.h"
#include "cluster/state/group_cut.h"
#include "cluster/state/member_keys.h"
#include "cluster/state/snapshot_transfer.h"

namespace aerolith {

static std::string decision_index_key(char kind, std::initializer_list<std::uint64_t> numbers) {
    std::string key = std::string(kDecisionIndexPrefix) + kind;
    for (const std::uint64_t number : numbers) append_big(key, number);
    return key;
}

std::string decision_key(std::uint64_t group, std::uint64_t index) {
    return decision_index_key('d', {group, index});
}

std::string cut_key(std::uint64_t group, std::uint64_t index) {
    return decision_index_key('c', {group, index});
}

std::string deleted_decisions_key(std::uint64_t group) {
    return decision_index_key('f', {group});
}

std::string handover_mark_key(std::uint64_t group, std::uint64_t count, std::uint64_t node) {
    return decision_index_key('h', {group, ~count, node});
}

std::string resolved_mark_key(std::uint64_t group, std::uint64_t node) {
    return decision_index_key('r', {group, node});
}

std::uint64_t gateway_of_commit(std::string_view name) {
    constexpr std::size_t kNodeAt = sizeof(std::uint32_t);
    if (name.size() < kNodeAt + sizeof(std::uint64_t)) return 0;
    return load_big<std::uint64_t>(name.data() + kNodeAt);
}

std::uint64_t group_of_decision_key(std::string_view key) {
    return load_big<std::uint64_t>(key.data() + kDecisionIndexPrefix.size() + 1);
}

bool is_cut_key(std::string_view key) {
    return key.size() == kDecisionIndexPrefix.size() + 1 + 2 * sizeof(std::uint64_t) &&
           key.starts_with(kDecisionIndexPrefix) && key[kDecisionIndexPrefix.size()] == 'c';
}

bool inserts_cut(std::string_view transaction) {
    const Result<std::string_view> writes = writes_of(transaction);
    if (!writes.ok() || writes->empty()) return false;
    ByteReader reader(*writes);
    const Result<EncodedWrite> first = read_write(reader);
    return first.ok() && first->effect == WriteEffect::kInsertNew && is_cut_key(first->key);
}

std::uint64_t number_of_decision_key(std::string_view key) {
    return load_big<std::uint64_t>(key.data() + key.size() - sizeof(std::uint64_t));
}

Result<Timestamp> last_system_commit(MvccStore& store) {
    std::string applied;
    if (TRY(is_installing_snapshot(store)) ||
        !TRY(store.get_state(state_names::applied(kSystemGroup), applied)))
        return Timestamp();
    return TRY(decode_applied(applied)).commit;
}

Result<Timestamp> decided_through(MvccStore& store) {
    const Timestamp commit = TRY(last_system_commit(store));
    if (TRY(is_installing_snapshot(store))) return Timestamp();
    return std::max(commit, TRY(closed_timestamp(store)));
}

static Result<std::uint64_t> read_decision_mark(MvccStore& store, const std::string& key) {
    std::string value;
    if (!TRY(store.engine().get(Family::kRows, key, value)) ||
        value.size() != VersionHead::kBytes + sizeof(std::uint64_t))
        return std::uint64_t{0};
    return load_little<std::uint64_t>(value.data() + VersionHead::kBytes);
}

// Readers call this last, to detect a concurrent deletion. The row cache could still lack that.
Result<std::uint64_t> last_deleted_decision(MvccStore& store, std::uint64_t group) {
    return read_decision_mark(store, deleted_decisions_key(group));
}

Result<std::uint64_t> read_resolved_mark(MvccStore& store, std::uint64_t group,
                                         std::uint64_t node) {
    return read_decision_mark(store, resolved_mark_key(group, node));
}

Result<bool> is_resolved_by_quorum(MvccStore& store, std::uint64_t group, std::uint64_t index) {
    std::size_t members = 0, resolved = 0;
    for (const auto& [node, key] : TRY(read_member_keys(store))) {
        if (TRY(is_removed_member(store, node))) continue;
        ++members;
        if (TRY(read_resolved_mark(store, group, node)) >= index) ++resolved;
    }
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    if (const GroupSpec* spec = directory.find(group); spec && !spec->members.empty())
        members = spec->members.size();
    return members > 0 && resolved > 2 * ((members - 1) / 3);
}

// A large commit is written in steps, and a faulty gateway can change its decision in a later one. Rows above
// `complete_` are therefore ignored, which also makes the reads of cuts and decisions consistent with each other.
Result<GroupDecisions> GroupDecisions::read(MvccStore& store, std::uint64_t group,
                                            std::uint64_t first, std::uint64_t last) {
    GroupDecisions decisions(store, group);
    decisions.complete_ = TRY(last_system_commit(store));
    const KeySpan span{cut_key(group, first), cut_key(group, last + GroupCut::kMaxSpan)};
    if (span.start >= span.end) return decisions;
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        const VersionHead version = TRY(read_version_head(rows->value()));
        if (version.deleted || version.timestamp > decisions.complete_) continue;
        Cut cut{number_of_decision_key(rows->key()), version.timestamp, {}};
        FieldReader(rows->value().substr(VersionHead::kBytes))(cut.entries);
        decisions.cuts_.push_back(std::move(cut));
    }
    TRY(rows->status());
    return decisions;
}

// The row cache learns of a commit after last_system_commit() does, and until then reports its decisions as missing.
Result<GroupDecision> GroupDecisions::of(const CheckedShare& share, SigningGuards guards) const {
    using Kind = GroupDecision::Kind;
    GroupDecision first;
    const auto consider = [&](Kind kind, Timestamp at) {
        const bool precedes = first.kind == Kind::kUndecided || at < first.at;
        if (at <= complete_ && (precedes || !guards.on(SigningGuards::kEarliestOutcome)))
            first = {kind, at};
    };
    for (const Cut& cut : cuts_)
        if (cut.last >= share.index && GroupCut::has_entry(cut.entries, cut.last - share.index))
            consider(Kind::kCommitted, cut.at);
    std::string stored;
    if (TRY(store_->engine().get(Family::kRows, decision_key(group_, share.index), stored))) {
        const VersionHead version = TRY(read_version_head(stored));
        const Result<CommittedShare> named =
            decode_fields<CommittedShare>(std::string_view(stored).substr(VersionHead::kBytes));
        const bool commits = named.ok() && named->gateway == share.gateway &&
                             named->digest == share.digest && named->scope.covers(share.scope) &&
                             version.timestamp > share.fence;
        if (!version.deleted)
            consider(commits ? Kind::kCommitted : Kind::kAborted, version.timestamp);
    }
    if (share.index <= TRY(last_deleted_decision(*store_, group_))) first = {Kind::kDeleted, {}};
    if (first.kind != Kind::kUndecided &&
        (TRY(is_installing_snapshot(*store_)) || store_->replacements() != replacements_))
        return GroupDecision();
    return first;
}

Result<GroupDecision> read_group_decision(MvccStore& store, std::uint64_t group,
                                          const CheckedShare& share, SigningGuards guards) {
    return TRY(GroupDecisions::read(store, group, share.index, share.index)).of(share, guards);
}

Result<bool> is_prepare_decided(MvccStore& store, std::uint64_t group, std::uint64_t index) {
    return TRY(read_group_decision(store, group, {{}, {}, index})).kind !=
           GroupDecision::Kind::kUndecided;
}

static Result<bool> has_row_written_in(MvccStore& store, const KeySpan& span, Timestamp after,
                                       Timestamp through) {
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        const Timestamp written = TRY(read_version_head(rows->value())).timestamp;
        if (after < written && written <= through) return true;
    }
    TRY(rows->status());
    return false;
}

Result<bool> has_claim_ahead(MvccStore& store, std::uint64_t group, const MemberProgress& member,
                             Timestamp at) {
    if (at <= member.fence) return false;
    const KeySpan decisions{decision_key(group, member.index + 1), decision_key(group, UINT64_MAX)};
    const KeySpan marks{handover_mark_key(group, UINT64_MAX, 0),
                        handover_mark_key(group, member.handovers, 0)};
    const KeySpan cuts{cut_key(group, member.index + 1), cut_key(group, UINT64_MAX)};
    if (TRY(has_row_written_in(store, decisions, member.fence, at)) ||
        TRY(has_row_written_in(store, cuts, member.fence, at)))
        return true;
    // A mark can be written again, which hides its first timestamp.
    return has_row_written_in(store, marks, member.fence, Timestamp{UINT64_MAX});
}

}  // namespace aerolith
