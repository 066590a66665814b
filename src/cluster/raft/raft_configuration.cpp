#include "cluster/raft/raft_configuration.h"

#include <algorithm>

namespace aerolith {

namespace {

constexpr std::uint8_t kConfigurationVersion = 1;
constexpr std::uint32_t kMaxMembers =
    4096;  // libraft takes quadratic time to build a configuration

Error malformed_configuration() {
    return Error(SqlState::kDataCorrupted, "malformed configuration of a Raft group");
}

}  // namespace

std::string encode_configuration(const RaftConfiguration& configuration) {
    ByteWriter writer;
    writer.put(kConfigurationVersion).put(static_cast<std::uint32_t>(configuration.size()));
    for (const RaftMember& member : configuration) writer.put(member.id).put(member.role);
    return writer.take();
}

Result<RaftConfiguration> decode_configuration(std::string_view bytes) {
    ByteReader reader(bytes);
    if (TRY(reader.get<std::uint8_t>()) != kConfigurationVersion) return malformed_configuration();
    const auto count = TRY(reader.get<std::uint32_t>());
    if (count > kMaxMembers) return malformed_configuration();
    RaftConfiguration configuration;
    std::set<RaftNode> ids;
    for (std::uint32_t i = 0; i < count; ++i) {
        const auto id = TRY(reader.get<std::uint64_t>());
        const auto role = TRY(reader.get<std::uint8_t>());
        if (id == 0 || role > static_cast<std::uint8_t>(RaftRole::kSpare) ||
            !ids.insert(id).second) {
            return malformed_configuration();
        }
        configuration.push_back({id, static_cast<RaftRole>(role)});
    }
    if (!reader.at_end()) return malformed_configuration();
    return configuration;
}

const RaftMember* find_member(const RaftConfiguration& configuration, RaftNode id) {
    const auto found = std::ranges::find(configuration, id, &RaftMember::id);
    return found == configuration.end() ? nullptr : &*found;
}

bool is_voter(const RaftConfiguration& configuration, RaftNode id) {
    const RaftMember* member = find_member(configuration, id);
    return member && member->role == RaftRole::kVoter;
}

std::size_t count_voters(const RaftConfiguration& configuration) {
    return std::ranges::count(configuration, RaftRole::kVoter, &RaftMember::role);
}

std::set<RaftNode> voters_of(const RaftConfiguration& configuration) {
    std::set<RaftNode> voters;
    for (const RaftMember& member : configuration)
        if (member.role == RaftRole::kVoter) voters.insert(member.id);
    return voters;
}

}  // namespace aerolith
