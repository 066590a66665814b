#include "features/subscriptions/change_applier.h"

#include <unordered_set>

#include "ddl/access/scoped_role_switch.h"
#include "extensions/support/definitions.h"
#include "replication/subscriber/write_stamps.h"

namespace aerolith {

Status record_conflicts(Oid subscription, std::vector<ConflictRecord> conflicts,
                        Transaction& transaction) {
    constexpr std::uint64_t kKeptConflicts = 10'000;
    if (conflicts.empty()) return {};
    const SubscriptionStore store(transaction);
    const std::optional<ConflictRecord> last = TRY(store.find<ConflictRecord>(subscription));
    std::uint64_t number = last ? last->number : 0;
    for (ConflictRecord& conflict : conflicts) {
        if (conflict.resolution == "stop" && last && last->lsn == conflict.lsn &&
            last->local_row == conflict.local_row)
            continue;
        conflict.subscription = subscription;
        conflict.number = ++number;
        TRY(store.put(conflict));
        if (number > kKeptConflicts)
            TRY(store.erase<ConflictRecord>(subscription, number - kKeptConflicts));
    }
    return {};
}

Status ChangeApplier::apply(ApplyTarget& target, Oid role, std::span<const RemoteChange> changes,
                            bool one_by_one) {
    constexpr std::size_t kMinBatchRows = 4;
    const ScopedRoleSwitch applying(role, session_);
    target_ = &target;
    while (!changes.empty()) {
        TRY(session_.eval().check_interrupts());
        std::size_t size = 0;
        while (!one_by_one && size < changes.size() && changes[size].kind == changes[0].kind &&
               target.can_batch(changes[size]))
            ++size;
        if (size < kMinBatchRows) size = 1;
        TRY(size == 1 ? apply_one(changes[0], one_by_one) : apply_run(changes.first(size)));
        changes = changes.subspan(size);
    }
    return {};
}

Status ChangeApplier::apply_run(std::span<const RemoteChange> changes) {
    // Only the last update of each row matters.
    std::vector<const RemoteChange*> kept;
    std::unordered_set<std::string> keys;
    std::string key;
    for (auto change = changes.rbegin(); change != changes.rend(); ++change) {
        if (change->kind != RemoteChange::Kind::kInsert) {
            key.clear();
            for (const std::size_t at : target_->key())
                key.append(change->identity()[at].text).push_back('\0');
            if (!keys.insert(key).second) continue;
        }
        kept.push_back(&*change);
    }
    std::ranges::reverse(kept);
    const std::vector<bool> existed = TRY(target_->apply_batch(kept));
    for (std::size_t i = 0; i < kept.size(); ++i)
        if (!existed[i]) TRY(apply_one(*kept[i], false));
    return {};
}

Result<ChangeApplier::Versions> ChangeApplier::versions_of(const RemoteChange& change) {
    const bool inserts = change.kind == RemoteChange::Kind::kInsert;
    if (inserts &&
        std::ranges::count(change.new_row, RemoteCell::Kind::kUnchanged, &RemoteCell::kind) > 0)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "the publisher omitted a large value from an inserted row")
            .hint(
                "Use REPLICA IDENTITY FULL for a table whose updates can move rows into a row "
                "filter.");
    Versions rows;
    rows.commit = change.commit;
    if (!inserts) rows.base = TRY(target_->parse(change.identity(), true));
    if (change.kind != RemoteChange::Kind::kDelete)
        rows.remote = TRY(target_->parse(change.new_row));
    return rows;
}

Status ChangeApplier::apply_one(const RemoteChange& change, bool diagnoses) {
    Versions rows = TRY(versions_of(change));
    std::optional<ConflictRecord> collision;
    if (diagnoses && rows.remote && !target_->key().empty()) collision = TRY(find_collision(rows));
    Status applied = write(change, std::move(rows));
    if (!applied.ok() && applied.error().state() == SqlState::kUniqueViolation && collision)
        fatal_ = std::move(collision);
    return applied;
}

/// Runs before the change, because the transaction cannot read after an error.
Result<std::optional<ConflictRecord>> ChangeApplier::find_collision(Versions rows) {
    if (!rows.base && target_->resolution() == ConflictResolution::kNone)
        rows.local = TRY(target_->lock(*rows.remote));
    if (!rows.local)
        rows.local =
            TRY(target_->find_duplicate(*rows.remote, rows.base ? *rows.base : *rows.remote));
    if (!rows.local) return std::optional<ConflictRecord>();
    ConflictRecord conflict = TRY(describe(rows, "stop"));
    if (rows.base) conflict.kind = "update_exists";
    return std::optional(std::move(conflict));
}

Status ChangeApplier::write(const RemoteChange& change, Versions rows) {
    if (target_->resolution() != ConflictResolution::kNone) {
        // The old and the new key each have their own history.
        if (target_->changes_key(change))
            TRY(resolve({{}, {}, std::exchange(rows.base, std::nullopt), rows.commit}));
        return resolve(std::move(rows));
    }
    if (rows.base) {
        const bool existed =
            TRY(rows.remote ? target_->update(*rows.base, std::move(*rows.remote), &change)
                            : target_->erase(*rows.base));
        return existed ? Status() : note_missing(change);
    }
    return target_->insert(std::move(*rows.remote));
}

Status ChangeApplier::note_missing(const RemoteChange& change) {
    const Versions rows = TRY(versions_of(change));
    // A trigger can suppress the change of a row that exists.
    if (target_->has_triggers() && !target_->key().empty() && TRY(target_->lock(*rows.base)))
        return {};
    conflicts_.push_back(TRY(describe(rows, "keep_local")));
    return {};
}

Status ChangeApplier::resolve(Versions rows) {
    const AppliedRow& identity = rows.base ? *rows.base : *rows.remote;
    const bool is_by_time = target_->resolution() == ConflictResolution::kLastWriterWins;
    if (is_by_time) TRY(await_clock(rows.commit.time));
    rows.local = TRY(target_->lock(identity));
    if (is_by_time) {
        const bool wins = TRY(is_last_writer(rows));
        if (!wins || !same(rows.local, rows.base))
            conflicts_.push_back(TRY(describe(rows, wins ? "apply_remote" : "keep_local")));
        return wins ? store(rows, rows.remote) : Status();
    }
    if (same(rows.local, rows.base)) return store(rows, rows.remote);
    if (!rows.local && !rows.remote) {
        conflicts_.push_back(TRY(describe(rows, "keep_local")));
        return {};
    }
    fatal_ = TRY(describe(rows, "stop"));
    if (target_->resolution() == ConflictResolution::kStop)
        return error(SqlState::kIntegrityConstraintViolation,
                     "conflict detected on relation \"{}\": conflict={}", target_->table().name,
                     fatal_->kind)
            .hint("Query aerolith.replication_conflicts for both rows.");
    std::optional<AppliedRow> merged =
        TRY(target_->call_resolver(std::array{rows.local, rows.remote, rows.base}));
    if (merged && !same(key_of(*merged), key_of(identity)) &&
        !(rows.local && same(key_of(*merged), key_of(*rows.local))))
        return error(SqlState::kIntegrityConstraintViolation,
                     "the conflict function of table \"{}\" changed the primary key",
                     target_->table().name);
    TRY(store(rows, std::move(merged)));
    conflicts_.push_back(*std::exchange(fatal_, std::nullopt));
    conflicts_.back().resolution = "function";
    return {};
}

Result<bool> ChangeApplier::is_last_writer(Versions& rows) {
    if (!remote_wins_ties_)
        return not_supported(
            "conflict_resolution = last_writer_wins between databases with the same name and "
            "system identifier");
    const AppliedRow& identity = rows.base ? *rows.base : *rows.remote;
    const std::int64_t local =
        TRY(WriteStamps(session_.transaction(), session_.database(), target_->table())
                .lock(key_of(identity)));
    // An absent row has no lock, so it may have been inserted while the stamp was awaited.
    if (!rows.local) rows.local = TRY(target_->lock(identity));
    return rows.commit.time == local ? *remote_wins_ties_ : rows.commit.time > local;
}

/// A local write that follows a replicated one must have a later commit time, or the publisher would discard it. The
/// worker runs on the leader, whose clock supplies commit times in whole milliseconds.
Status ChangeApplier::await_clock(std::int64_t time) {
    while (system_clock().wall_micros() / 1000 <= time / 1000) TRY(session_.eval().sleep(0.001));
    return {};
}

Status ChangeApplier::store(const Versions& rows, std::optional<AppliedRow> wanted) {
    if (!rows.local) return wanted ? target_->insert(std::move(*wanted)) : Status();
    TRY(wanted ? target_->update(*rows.local, std::move(*wanted)) : target_->erase(*rows.local));
    return {};
}

bool ChangeApplier::same(const std::optional<AppliedRow>& a, const std::optional<AppliedRow>& b) {
    if (!a || !b) return !a && !b;
    const auto text = [&](const Value& value) { return printed_value(value, session_.eval()); };
    return std::ranges::equal(*a, *b, {}, text, text);
}

AppliedRow ChangeApplier::key_of(const AppliedRow& row) const {
    AppliedRow key;
    for (const std::size_t at : target_->key()) key.push_back(row[at]);
    return key;
}

Result<ConflictRecord> ChangeApplier::describe(const Versions& rows, std::string resolution) {
    ConflictRecord conflict;
    conflict.table = target_->table().oid;
    if (rows.base)
        conflict.kind = fmt::format("{}_{}", rows.remote ? "update" : "delete",
                                    rows.local ? "differs" : "missing");
    else
        conflict.kind = rows.local ? "insert_exists" : "insert_deleted";
    conflict.resolution = std::move(resolution);
    if (rows.local) conflict.local_row = TRY(target_->to_json(*rows.local));
    if (rows.remote) conflict.remote_row = TRY(target_->to_json(*rows.remote));
    if (rows.base) conflict.remote_old_row = TRY(target_->to_json(*rows.base));
    conflict.lsn = rows.commit.lsn;
    conflict.remote_time = rows.commit.time;
    conflict.detected = system_clock().wall_micros();
    return conflict;
}

}  // namespace aerolith
