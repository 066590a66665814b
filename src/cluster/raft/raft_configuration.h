#pragma once

#include <set>

#include "cluster/raft/raft_types.h"
#include "common/bytes.h"

namespace aerolith {

/// Encodes the configuration as version(u8) count(u32) { id(u64) role(u8) }*.
std::string encode_configuration(const RaftConfiguration& configuration);
/// Decodes a configuration. Fails with XX001 for duplicate members, member id 0 or an unknown role.
Result<RaftConfiguration> decode_configuration(std::string_view bytes);

/// Returns the member with this id, or nullptr.
const RaftMember* find_member(const RaftConfiguration& configuration, RaftNode id);
bool is_voter(const RaftConfiguration& configuration, RaftNode id);
std::size_t count_voters(const RaftConfiguration& configuration);
std::set<RaftNode> voters_of(const RaftConfiguration& configuration);

}  // namespace aerolith
