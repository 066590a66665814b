#include "cluster/membership/node_admin_state.h"

#include "cluster/state/state_names.h"
#include "common/bytes.h"

namespace aerolith {

namespace {

constexpr std::uint8_t kDraining = 1;
constexpr std::uint8_t kQuarantined = 2;
constexpr std::uint8_t kDecommissioning = 4;

}  // namespace

NodeAdminState changed(NodeAdminState standing, AdminStateChange change) {
    switch (change) {
        case AdminStateChange::kDrain:
            standing.draining = true;
            break;
        case AdminStateChange::kResume:
            standing.draining = standing.decommissioning = false;
            break;
        case AdminStateChange::kQuarantine:
            standing.quarantined = true;
            break;
        case AdminStateChange::kEndQuarantine:
            standing.quarantined = false;
            break;
        case AdminStateChange::kDecommission:
            standing.decommissioning = true;
            break;
    }
    return standing;
}

std::uint8_t encode_admin_state(NodeAdminState standing) {
    return static_cast<std::uint8_t>((standing.draining ? kDraining : 0) |
                                     (standing.quarantined ? kQuarantined : 0) |
                                     (standing.decommissioning ? kDecommissioning : 0));
}

NodeAdminState decode_admin_state(std::uint8_t flags) {
    return {(flags & kDraining) != 0, (flags & kQuarantined) != 0, (flags & kDecommissioning) != 0};
}

Result<NodeAdminStates> read_admin_states(MvccStore& store) {
    NodeAdminStates standings;
    auto states = store.iterate_state(state_names::kAdminStatePrefix);
    for (states->seek(state_names::kAdminStatePrefix); states->valid(); states->next()) {
        const std::string_view name = states->key().substr(state_names::kAdminStatePrefix.size());
        if (name.size() != 8 || states->value().size() != 1)
            return Error(SqlState::kDataCorrupted,
                         "stored administrative state of a node is corrupt");
        const auto flags = static_cast<std::uint8_t>(states->value()[0]);
        if (flags != 0) standings[load_big<RaftNode>(name.data())] = decode_admin_state(flags);
    }
    TRY(states->status());
    return standings;
}

}  // namespace aerolith
