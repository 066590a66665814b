#pragma once

#include "cluster/shards/group_ownership.h"

namespace aerolith {

/// The first bytes of the names of the state_names::group_record() values that check_group_entry() protects.
namespace checked_records {
/// Exists while the group's entries are checked. The value is Replication::changes (u64 LE) when the checks began.
inline constexpr char kEpoch[] = "B";
/// For each prepared commit, a record that begins with its writes (see LoggedWrites), and a CheckedShare.
inline constexpr char kPrepare[] = "p", kShare[] = "c";
/// Lists the names of the prepared commits. A scan for them would visit the tombstones of all recent ones.
inline constexpr char kShareNames[] = "C";
/// For each staged part, a summary that each member computes. The records of LoggedParts are protected too.
inline constexpr char kPartSummary[] = "w";
}  // namespace checked_records

/// The members' record of a `Prepare` in byzantine mode. It does not change until the system group has decided the commit.
struct CheckedShare {
    // Set by the leader
    std::vector<std::string> parts;  ///< the names of the staged parts, without their first byte
    SpanSet reads;                   ///< the keys that a serializable transaction has read
    // Set by each member
    std::uint64_t index = 0;  ///< of the log entry
    std::string digest{};     ///< see digest_of_share()
    SpanSet staged{};         ///< covers the keys of `parts`
    HandoverClock clock{};
    void fields(auto& archive) { archive(parts, reads, index, digest, staged, clock); }
};

/// Prepared commits by their names.
using CheckedShares = std::map<std::string, CheckedShare>;

/// Returns the hash of a group's share of a commit. `parts` has LoggedWrites::hash() of each staged part.
std::string digest_of_share(std::string_view writes, const std::vector<std::string>& parts,
                            const SpanSet& reads);

/// Returns the group's prepared commits, as this node has applied them.
Result<CheckedShares> read_checked_shares(MvccStore& store, std::uint64_t group);
/// Returns the writes in a record of the kind kPrepare or LoggedParts::kWritesRecord, or nullopt if the record does not exist.
Result<std::optional<std::string>> read_record_writes(MvccStore& store, std::uint64_t group,
                                                      std::string_view record);
/// Returns the value of checked_records::kEpoch, or nullopt if the group's entries are not checked.
Result<std::optional<std::uint64_t>> read_checked_epoch(MvccStore& store, std::uint64_t group);

/// Returns the `owned` keys from the first to the last written key of each index, or nullopt if a written key is not owned.
Result<std::optional<SpanSet>> spans_of_writes(std::string_view writes, const SpanSet& owned);

}  // namespace aerolith
