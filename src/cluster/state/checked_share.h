#pragma once

#include "cluster/commands/lock_condition.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/committed_share.h"

namespace aerolith {

/// The first bytes of the names of the state_names::group_record() values that check_group_entry() protects.
namespace checked_records {
/// For each prepared commit, a record that begins with its writes (see LoggedWrites), and a CheckedShare.
inline constexpr char kPrepare[] = "p", kShare[] = "c";
/// Lists the names of the prepared commits. A scan for them would visit the tombstones of all recent ones.
inline constexpr char kShareNames[] = "C";
/// For each staged part, a summary that each member computes. The records of LoggedParts are protected too.
inline constexpr char kPartSummary[] = "w";
/// A Timestamp that the system group has reached: no later `Prepare` commits at or below it. It never falls.
inline constexpr char kFence[] = "F";
}  // namespace checked_records

/// The value of checked_records::kPartSummary.
struct StagedPartSummary {
    std::string digest;  ///< LoggedWrites::hash()
    SpanSet spans;       ///< see spans_of_writes()
    std::set<std::uint32_t> indexes{};
    void fields(auto& archive) { archive(digest, spans, indexes); }
};

/// The members' record of a `Prepare` in byzantine mode. It does not change until the system group has decided the commit.
struct CheckedShare {
    /// Bounds `locks`, because a member decodes all pending shares for each read.
    static constexpr std::size_t kMaxLocks = 64;

    // Set by the leader
    std::vector<std::string> parts;  ///< the names of the staged parts, without their first byte
    SpanSet
        reads;  ///< the keys that a serializable transaction has read, and CheckShare::locked_rows
    // Set by each member
    std::uint64_t index = 0;  ///< of the log entry
    std::string digest{};     ///< see digest_of_share()
    SpanSet staged{};         ///< covers the keys of `parts`
    HandoverClock clock{};
    std::uint64_t gateway = 0;  ///< see gateway_of_commit()
    ShareScope scope{};
    /// Set by the leader, which vouches for them: the first of the commit's named locks in this group
    std::vector<LockCondition> locks{};
    Timestamp fence{};  ///< set by each member: checked_records::kFence at `index`
    void fields(auto& archive) {
        archive(parts, reads, index, digest, staged, clock, gateway, scope, locks, fence);
    }
};

/// Prepared commits by their names.
using CheckedShares = std::map<std::string, CheckedShare>;

/// Returns the hash of a group's share of a commit. `parts` has LoggedWrites::hash() of each staged part.
std::string digest_of_share(std::string_view writes, const std::vector<std::string>& parts,
                            const SpanSet& reads, const std::vector<LockCondition>& locks);
/// Returns whether two transactions cannot hold these locks at the same time.
bool have_conflicting_locks(const std::vector<LockCondition>& first,
                            const std::vector<LockCondition>& second);

/// Returns the group's prepared commits, as this node has applied them.
Result<CheckedShares> read_checked_shares(MvccStore& store, std::uint64_t group);
/// Returns the names of those commits, in ascending order.
Result<std::vector<std::string>> read_checked_share_names(MvccStore& store, std::uint64_t group);
/// Returns the prepared commit with this name, or nullopt if the group has none.
Result<std::optional<CheckedShare>> read_checked_share(MvccStore& store, std::uint64_t group,
                                                       const std::string& name);
/// Returns the group's checked_records::kFence, or 0.
Result<Timestamp> read_group_fence(MvccStore& store, std::uint64_t group);
/// Returns the writes in a record of the kind kPrepare or LoggedParts::kWritesRecord, or nullopt if the record does not exist.
Result<std::optional<std::string>> read_record_writes(MvccStore& store, std::uint64_t group,
                                                      std::string_view record);

/// Returns the ids of the indexes that the writes change. REQUIRES: are_valid_writes().
std::set<std::uint32_t> indexes_of_writes(std::string_view writes);

/// Returns the `owned` keys from the first to the last written key of each index, or nullopt if a written key is not owned.
Result<std::optional<SpanSet>> spans_of_writes(std::string_view writes, const SpanSet& owned);

}  // namespace aerolith
