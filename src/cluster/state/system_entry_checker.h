#pragma once

#include <functional>

#include "cluster/signing/signing_member.h"
#include "storage/log/log_store.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// The result of check_system_entry(). Only an accepted entry has an effect.
enum class SystemEntryVerdict : std::uint8_t {
    kAccepted,
    kIgnored,   ///< an honest leader can log the entry, after a race or for a faulty gateway
    kRejected,  ///< the entry's leader is deposed
};

/// Checks the next entry of the system group's checked log; see docs/internals/byzantine-entries.md. The verdict depends
/// only on the replicated state. An error means that the store has failed, never that the entry is invalid.
/// Calls `on_progress`, if set, after each part of a large transaction.
/// REQUIRES: all earlier entries are applied.
Result<SystemEntryVerdict> check_system_entry(MvccStore& store, const LogRecord& entry,
                                              const SigningOptions& signing,
                                              const std::function<void()>& on_progress = {});

/// Returns false if check_system_entry() rejects the command `entry` for its bytes alone. Only such a rejection convicts
/// the leader, so a leader must check each entry that it derives from a request or a message.
bool is_well_formed_system_entry(std::string_view entry);
/// Returns the error, 08P01, of a leader that refuses to log an entry that is not well formed.
Error malformed_proposal();

/// Returns whether `entry` is a CheckedCommit that check_system_entry() accepts regardless of the state. It can then follow
/// other commits in a batch.
bool is_accepted_in_any_state(std::string_view entry);

}  // namespace aerolith
