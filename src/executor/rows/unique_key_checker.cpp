#include "executor/rows/unique_key_checker.h"

namespace aerolith {

Result<bool> UniqueKeyChecker::exists(std::string_view key) {
    const LatestVersion version = TRY(transaction_.latest(key, buffer_));
    if (!version.exists()) return false;
    // A transaction that catches the unique violation has learned that the key exists.
    if (version.source == LatestVersion::Source::kCommitted &&
        version.commit <= transaction_.snapshot().timestamp)
        transaction_.note_key_read(key);
    return true;
}

Result<bool> UniqueKeyChecker::row_taken(std::string_view key) {
    // No other transaction can delete a row that this one has locked, so skip the round trip.
    if (transaction_.has_locked(key)) {
        if (TRY(exists(key))) return true;
        // This mode already makes a second inserter wait.
        if (transaction_.has_locked(key, RowLockMode::kNoKeyUpdate)) return false;
    }
    SavepointId before = transaction_.savepoint();
    if (TRY(transaction_.lock_row(key, RowLockMode::kUpdate, WaitPolicy::kNoWait)) ==
        LockOutcome::kNotAvailable) {
        TRY(transaction_.lock_row(key, RowLockMode::kShare));
        bool taken = TRY(exists(key));
        transaction_.rollback_to(before);
        if (taken) {
            transaction_.release(before);
            return true;
        }
        TRY(transaction_.lock_row(key, RowLockMode::kUpdate));
    }
    bool taken = TRY(exists(key));
    if (taken) transaction_.rollback_to(before);
    transaction_.release(before);
    return taken;
}

Result<bool> UniqueKeyChecker::entry_taken(const std::string& entry_key, std::string& row_key) {
    for (;;) {
        SavepointId before = transaction_.savepoint();
        TRY(transaction_.lock_row(entry_key, RowLockMode::kUpdate));
        if (!TRY(exists(entry_key))) {
            transaction_.release(before);
            return false;
        }
        row_key = TRY(format_.row_key_of(entry_key, buffer_.view()));
        // A transaction that deletes the row or changes its key locks the row, not the entry.
        transaction_.rollback_to(before);
        TRY(transaction_.lock_row(row_key, RowLockMode::kShare));
        bool taken =
            TRY(exists(entry_key)) && TRY(format_.row_key_of(entry_key, buffer_.view())) == row_key;
        transaction_.rollback_to(before);
        transaction_.release(before);
        if (taken) return true;
    }
}

Result<bool> UniqueKeyChecker::is_duplicate_row(std::string_view key) {
    if (!TRY(row_taken(key))) return false;
    TRY(transaction_.check_duplicate(key, key));
    return true;
}

Result<bool> UniqueKeyChecker::is_duplicate_entry(const std::string& entry_key) {
    std::string row_key;
    if (!TRY(entry_taken(entry_key, row_key))) return false;
    TRY(transaction_.check_duplicate(entry_key, row_key));
    return true;
}

Result<std::size_t> lock_while_absent(std::span<const Transaction::RowToLock> locks,
                                      std::span<const std::string_view> absent,
                                      Transaction& transaction) {
    const SavepointId before = transaction.savepoint();
    const std::size_t locked = transaction.lock_ahead(locks);
    RowBuffer row;
    const auto is_held_and_exists = [&](std::string_view key) {
        if (locked < locks.size() && !transaction.has_locked(key)) return false;
        const Result<LatestVersion> latest = transaction.latest(key, row);
        return !latest.ok() || latest->exists();
    };
    const bool is_stale = locked > 0 && std::ranges::any_of(absent, is_held_and_exists);
    if (is_stale) transaction.rollback_to(before);
    transaction.release(before);
    if (is_stale) return Error(SqlState::kSerializationFailure, "a key was inserted concurrently");
    return locked;
}

}  // namespace aerolith
