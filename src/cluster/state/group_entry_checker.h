#pragma once

#include "cluster/signing/signing_guards.h"
#include "storage/log/log_store.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// The result of check_group_entry().
struct GroupEntryVerdict {
    enum class Kind : std::uint8_t {
        kAccepted,
        kRejected,  ///< the entry has no effect, and its leader is faulty
        kTooEarly,  ///< this node has yet to apply the decision or the change of mode that the entry relies on
        kNeedsSnapshot,  ///< the decision is deleted, so this replica cannot continue from its log
    };
    Kind kind = Kind::kRejected;
    std::string entry{};  ///< the data to apply instead of the entry's; empty unless it is accepted

    bool is_final() const { return kind == Kind::kAccepted || kind == Kind::kRejected; }
};

/// Checks the next entry of a commit group's log; see docs/internals/byzantine-groups.md. All replicas reach the same
/// final verdict, because it depends only on the group's records and on decisions, which never change. `mode_changes` is
/// this node's Replication::changes. REQUIRES: all earlier entries are applied.
Result<GroupEntryVerdict> check_group_entry(MvccStore& store, const LogRecord& entry,
                                            std::uint64_t mode_changes, SigningGuards guards = {});

/// Returns the entry that sets checked_records::kEpoch, or erases it for nullopt.
std::string checked_epoch_entry(std::optional<std::uint64_t> epoch);
/// Returns whether `entry` is a checked_epoch_entry() that sets the record.
bool begins_entry_checks(std::string_view entry);

}  // namespace aerolith
