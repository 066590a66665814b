#pragma once

#include <string>
#include <string_view>

#include "cluster/raft/raft_configuration.h"
#include "common/result.h"
#include "security/digest.h"
#include "storage/timestamp.h"

namespace aerolith {

/// The position up to which a Raft group's log has been applied. Written atomically with each applied batch, under the
/// key state_names::applied(group).
struct AppliedState {
    RaftIndex index = 0;  ///< log index of the last applied entry
    Timestamp commit;  ///< the newest applied commit timestamp
    RaftTerm term = 1;  ///< term of the entry at `index`
    RaftIndex configuration_index = 0;
    RaftConfiguration configuration;  ///< empty if the group is not replicated
    Digest head{};  ///< hash chain head at `index`, if the group is signed
};

/// Encodes the state as index(u64) commit(u64) [ term(u64) configuration_index(u64) configuration(u32 size, bytes)
/// head(u32 size, bytes) ]. The bracketed fields are omitted if the group is not replicated.
std::string encode_applied(const AppliedState& applied);
Result<AppliedState> decode_applied(std::string_view bytes);

/// Returns the initial state of every replica of a group other than the system group: a virtual entry at index 1, term
/// 1. `made_at` is the index of the system group's entry that created the group.
AppliedState first_state(std::uint64_t group, const RaftConfiguration& configuration,
                         RaftIndex made_at);

}  // namespace aerolith
