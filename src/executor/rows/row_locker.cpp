#include "executor/rows/row_locker.h"

#include "executor/modifying_cte.h"
#include "executor/overflow/overflow_reader.h"

namespace aerolith {
namespace {

WaitPolicy wait_policy(LockWait wait) {
    static constexpr WaitPolicy kPolicies[] = {WaitPolicy::kBlock, WaitPolicy::kSkipLocked,
                                               WaitPolicy::kNoWait};
    return kPolicies[static_cast<int>(wait)];
}

}  // namespace

RowLockMode lock_mode(RowLockStrength strength) {
    static constexpr RowLockMode kModes[] = {RowLockMode::kKeyShare, RowLockMode::kShare,
                                             RowLockMode::kNoKeyUpdate, RowLockMode::kUpdate};
    return kModes[static_cast<int>(strength)];
}

Error merged_twice() {
    return Error(SqlState::kCardinalityViolation, "MERGE command cannot affect row a second time")
        .hint("Ensure that not more than one source row matches any one target row.");
}

Error already_modified(std::string_view change) {
    return error(SqlState::kTriggeredDataChangeViolation,
                 "tuple to be {} was already modified by an operation triggered by the current "
                 "command",
                 change)
        .hint(
            "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to "
            "other rows.");
}

/// Locks a row, following it to its new key if the key was updated.
Result<RowLocker::Fate> RowLocker::lock_one(std::string& key, RowLockStrength strength) {
    for (std::optional<Timestamp> arrival;; arrival = changed_to_.commit) {
        Fate fate = TRY(lock_key(key, strength, arrival));
        if (fate != Fate::kMoved) return fate;
        key = buffer_.view();
        TRY(context_.eval.check_interrupts());
    }
}

Result<bool> RowLocker::written_by_cte(std::string_view key) {
    if (context_.statement.ctes.empty() || !context_.transaction.has_writes()) return false;
    // A locking clause also skips a row that a function has changed, whereas modifying that row is an error.
    if (purpose_ != For::kSelect && !has_modifying_cte(context_.statement)) return false;
    LatestVersion latest = TRY(context_.transaction.latest(key, buffer_));
    return latest.source == LatestVersion::Source::kOwn &&
           latest.command >= context_.snapshot.visible_before;
}

Result<RowLocker::Fate> RowLocker::lock_key(std::string_view key, RowLockStrength strength,
                                            std::optional<Timestamp> arrival) {
    Transaction& transaction = context_.transaction;
    LockOutcome outcome =
        TRY(transaction.lock_row(key, lock_mode(strength), wait_policy(mark_.wait)));
    if (outcome == LockOutcome::kNotAvailable) {
        if (mark_.wait == LockWait::kSkip) return Fate::kGone;
        return error(SqlState::kLockNotAvailable, "could not obtain lock on row in relation \"{}\"",
                     mark_.table->name);
    }
    // Internal updates see rows committed after the transaction began, but above READ COMMITTED must not modify them.
    const bool strict = transaction.isolation() != IsolationLevel::kReadCommitted;
    const Snapshot& seen =
        strict && purpose_ != For::kSelect ? transaction.snapshot() : context_.snapshot;
    if (!arrival && (!TRY(transaction.changed_since(seen, key)) ||
                     (strength == RowLockStrength::kKeyShare &&
                      TRY(transaction.keys_kept_since(context_.snapshot, key)))))
        return unless_written_by_cte(key, Fate::kSame);
    changed_to_ =
        TRY(transaction.follow(arrival ? Snapshot{*arrival} : context_.snapshot, key, buffer_));
    return fate_of_changed(key, strict);
}

Result<RowLocker::Fate> RowLocker::unless_written_by_cte(std::string_view key, Fate fate) {
    if (!TRY(written_by_cte(key))) return fate;
    if (purpose_ == For::kMerge) return merged_twice();
    return Fate::kGone;
}

Result<RowLocker::Fate> RowLocker::fate_of_changed(std::string_view key, bool strict) {
    if (changed_to_.source == LatestVersion::Source::kOwn) {
        // This transaction has reinserted the key of a row that another one deleted.
        if (strict) return unless_written_by_cte(key, Fate::kSame);
        // A WITH query changes a row at most once, so the second change is that of a function or trigger.
        if ((purpose_ == For::kUpdate || purpose_ == For::kDelete) &&
            has_modifying_cte(context_.statement) &&
            TRY(context_.transaction.changed_twice_since(context_.snapshot, key)))
            return already_modified(purpose_ == For::kDelete ? "deleted" : "updated");
        if (changed_to_.deleted || changed_to_.command >= context_.snapshot.visible_before)
            return unless_written_by_cte(key, Fate::kGone);
        return Fate::kChanged;
    }
    const bool moved = changed_to_.deleted && !buffer_.view().empty();
    if (strict) {
        // For row-locking clauses, PostgreSQL's message says "update" in either case.
        std::string_view what =
            changed_to_.exists() || moved || purpose_ == For::kSelect ? "update" : "delete";
        return error(SqlState::kSerializationFailure,
                     "could not serialize access due to concurrent {}", what);
    }
    if (moved && buffer_.view() == kToOtherPartition)
        return Error(
            SqlState::kSerializationFailure,
            "tuple to be locked was already moved to another partition due to concurrent update");
    if (moved) return Fate::kMoved;
    return changed_to_.exists() ? Fate::kChanged : Fate::kGone;
}

std::size_t RowLocker::lock_ahead(const VectorView& keys, std::size_t row, std::size_t rows,
                                  Strengths strengths) {
    std::vector<Transaction::RowToLock> ahead;
    std::vector<std::size_t> places;
    for (; row < rows && ahead.size() < ahead_; ++row) {
        if (keys.is_null(row)) continue;
        const RowLockStrength strength = strengths.empty() ? mark_.strength : strengths[row];
        ahead.push_back({keys.get<std::string_view>(row), lock_mode(strength)});
        places.push_back(row);
    }
    const std::size_t locked = ahead.size() > 1 ? context_.transaction.lock_ahead(ahead) : 1;
    if (locked < ahead.size()) {  // the caller waits for that lock
        ahead_ = std::max<std::size_t>(locked, 1);
        return places[locked] + 1;
    }
    ahead_ = std::min(2 * ahead_, kMaxAhead);
    return row;
}

Result<std::vector<RowLocker::Fate>> RowLocker::lock_all(Chunk& chunk, bool once,
                                                         Strengths strengths) {
    std::vector<Fate> fates(chunk.size, Fate::kSame);
    std::vector<Fresh> changed;
    VectorView keys = chunk.columns[mark_.row_key_slot].view();
    std::size_t asked = chunk.size > 1 ? 0 : chunk.size;
    for (std::size_t row = 0; row < chunk.size; ++row) {
        TRY(context_.eval.check_interrupts());
        if (keys.is_null(row)) continue;  // the missing side of an outer join
        if (row >= asked) asked = lock_ahead(keys, row, chunk.size, strengths);
        key_ = keys.get<std::string_view>(row);
        if (once && !TRY(seen_.insert(key_))) {
            fates[row] = Fate::kGone;
            continue;
        }
        fates[row] = TRY(lock_one(key_, strengths.empty() ? mark_.strength : strengths[row]));
        if (fates[row] == Fate::kChanged)
            changed.push_back(
                {static_cast<std::uint32_t>(row), key_, std::string(buffer_.view()), changed_to_});
    }
    if (!changed.empty()) TRY(refresh(chunk, changed, fates));
    return fates;
}

Status RowLocker::lock(Chunk& chunk, bool once, Strengths strengths) {
    const std::vector<Fate> fates = TRY(lock_all(chunk, once, strengths));
    if (std::ranges::find(fates, Fate::kGone) == fates.end()) return {};
    auto kept = std::make_shared<Selection>();
    for (std::uint32_t row = 0; row < chunk.size; ++row) {
        if (fates[row] != Fate::kGone) kept->push_back(row);
    }
    chunk.select(kept);
    return {};
}

/// Puts the newest values of changed rows into the chunk and tests the conditions on them.
Status RowLocker::refresh(Chunk& chunk, const std::vector<Fresh>& changed,
                          std::vector<Fate>& fates) {
    auto slots = mark_.slots;
    slots.emplace_back(mark_.row_key_slot, kRowKeyColumn);
    std::vector<std::int16_t> numbers;
    std::vector<Type> types;
    for (const auto& [slot, number] : slots) {
        numbers.push_back(number);
        types.push_back(chunk.columns[slot].type());
    }
    std::vector<std::string_view> rows, keys;
    std::vector<LatestVersion> versions;
    auto selection = std::make_shared<Selection>();
    for (const Fresh& fresh : changed) {
        versions.push_back(fresh.version);
        rows.push_back(fresh.bytes);
        keys.push_back(fresh.key);
        selection->push_back(fresh.row);
    }
    Chunk decoded;
    TRY(format_->decode(keys.data(), rows.data(), rows.size(), numbers, types, decoded));
    TRY(OverflowReader(*format_, numbers, context_.transaction, mark_.unread)
            .read_latest(decoded, versions));
    for (std::size_t i = 0; i < slots.size(); ++i) {
        Vector& column = chunk.columns[slots[i].first];
        Vector refreshed(column.type(), column.physical(), chunk.size);
        std::size_t done = 0;
        for (std::size_t at = 0; at < changed.size(); ++at) {
            copy_rows(column, done, changed[at].row - done, refreshed, done);
            copy_rows(decoded.columns[i], at, 1, refreshed, changed[at].row);
            done = changed[at].row + 1;
        }
        copy_rows(column, done, chunk.size - done, refreshed, done);
        column = std::move(refreshed);
    }
    Chunk candidates = chunk;
    candidates.select(selection);
    if (!recheck_) recheck_.emplace(conditions_, context_);
    SelectionPtr passed = TRY(recheck_->matching(candidates));
    for (const Fresh& fresh : changed) fates[fresh.row] = Fate::kGone;
    for (std::uint32_t i : *passed) fates[changed[i].row] = Fate::kChanged;
    return {};
}

}  // namespace aerolith
