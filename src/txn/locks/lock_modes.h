#pragma once

#include <cstdint>
#include <string_view>

#include "common/oid.h"

namespace aerolith {

/// PostgreSQL's row lock strengths (manual 13.3.2), weakest first.
enum class RowLockMode : std::uint8_t { kKeyShare = 1, kShare, kNoKeyUpdate, kUpdate };

/// PostgreSQL's table lock modes (manual 13.3.1), with the same numbers as in PostgreSQL's source.
enum class RelationLockMode : std::uint8_t {
    kAccessShare = 1,
    kRowShare,
    kRowExclusive,
    kShareUpdateExclusive,
    kShare,
    kShareRowExclusive,
    kExclusive,
    kAccessExclusive
};

/// How a lock request handles a conflict. kOutwait, for relations, is like PostgreSQL's WaitForLockers(): it waits
/// until all current holders of conflicting locks have released them, and acquires nothing. Later requests are neither
/// waited for nor blocked.
enum class WaitPolicy : std::uint8_t { kBlock, kSkipLocked, kNoWait, kOutwait };

/// The result of a lock request. kWaited means that the lock was acquired after waiting for another holder.
/// kNotAvailable is always returned for kOutwait, and otherwise only for kSkipLocked and kNoWait.
enum class LockOutcome : std::uint8_t { kAcquired, kWaited, kNotAvailable };

/// How long an advisory lock is held.
enum class LockDuration : std::uint8_t { kTransaction, kSession };

/// The kind of object that a lock protects. Rows are identified by their key, other objects by two numbers.
enum class LockClass : std::uint8_t { kRow, kRelation, kObject, kAdvisory };

bool row_locks_conflict(RowLockMode a, RowLockMode b);
bool relation_locks_conflict(RelationLockMode a, RelationLockMode b);
/// Returns PostgreSQL's name of the mode, such as "AccessShareLock".
std::string_view relation_lock_name(RelationLockMode mode);
/// Returns the name of the mode, such as "ForKeyShare".
std::string_view row_lock_name(RowLockMode mode);

}  // namespace aerolith
