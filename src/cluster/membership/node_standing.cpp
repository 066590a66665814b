#include "cluster/membership/node_standing.h"

#include "cluster/state/state_names.h"
#include "common/bytes.h"

namespace aerolith {

namespace {

constexpr std::uint8_t kDraining = 1;
constexpr std::uint8_t kQuarantined = 2;

}  // namespace

NodeStanding changed(NodeStanding standing, StandingChange change) {
    switch (change) {
        case StandingChange::kDrain:
            standing.draining = true;
            break;
        case StandingChange::kResume:
            standing.draining = false;
            break;
        case StandingChange::kQuarantine:
            standing.quarantined = true;
            break;
        case StandingChange::kEndQuarantine:
            standing.quarantined = false;
            break;
    }
    return standing;
}

std::uint8_t encode_standing(NodeStanding standing) {
    return static_cast<std::uint8_t>((standing.draining ? kDraining : 0) |
                                     (standing.quarantined ? kQuarantined : 0));
}

NodeStanding decode_standing(std::uint8_t flags) {
    return {(flags & kDraining) != 0, (flags & kQuarantined) != 0};
}

Result<NodeStandings> read_standings(MvccStore& store) {
    NodeStandings standings;
    auto states = store.iterate_state(state_names::kStandingPrefix);
    for (states->seek(state_names::kStandingPrefix); states->valid(); states->next()) {
        const std::string_view name = states->key().substr(state_names::kStandingPrefix.size());
        if (name.size() != 8 || states->value().size() != 1)
            return Error(SqlState::kDataCorrupted, "stored administrative state of a node is corrupt");
        const auto flags = static_cast<std::uint8_t>(states->value()[0]);
        if (flags != 0) standings[load_big<RaftNode>(name.data())] = decode_standing(flags);
    }
    TRY(states->status());
    return standings;
}

}  // namespace aerolith
