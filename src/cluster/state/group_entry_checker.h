#pragma once

#include <map>

#include "cluster/signing/attestation.h"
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
    /// Set if no input can make an honest leader log the entry. It does not affect `kind`, so replicas may differ in it.
    std::optional<AttestationKind> offence{};

    bool is_final() const { return kind == Kind::kAccepted || kind == Kind::kRejected; }
};

struct CheckedShare;
struct GroupCommit;

/// Checks the records of an entry that only the group's leaders read, and whose formats belong to the `txn` layer. `entry`
/// includes the records that the members add, and `shares` are the prepared commits after it, or empty for a `Resolve`. All replicas must use the same
/// function.
using LeaderRecordCheck = bool (*)(const GroupCommit& entry, std::uint64_t index,
                                   const std::map<std::string, CheckedShare>& shares);

/// Checks the next entry of a commit group's log; see docs/internals/byzantine-groups.md. All replicas reach the same
/// final verdict, because it depends only on the group's records and on decisions, which never change. An error means that
/// the store has failed. `mode_changes` is this node's Replication::changes. `check_leader_records` is nullptr only in tests
/// without transactions. REQUIRES: all earlier entries are applied.
Result<GroupEntryVerdict> check_group_entry(MvccStore& store, const LogRecord& entry,
                                            std::uint64_t mode_changes,
                                            LeaderRecordCheck check_leader_records,
                                            SigningGuards guards = {});

}  // namespace aerolith
