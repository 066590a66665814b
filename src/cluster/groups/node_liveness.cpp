#include "cluster/groups/node_liveness.h"

#include "common/bytes.h"

namespace aerolith {

std::string NodeLiveness::beat() const {
    std::string beat;
    append_little(beat, life_);
    return beat;
}

bool NodeLiveness::beats(RaftNode node, std::string_view beat, std::int64_t now) {
    const Result<std::uint64_t> life = ByteReader(beat).get<std::uint64_t>();
    if (!life.ok()) return false;
    std::lock_guard lock(mutex_);
    Node& known = nodes_[node];
    known.last_contact = now;
    known.silent = false;
    const bool has_restarted = known.life && *known.life != *life;
    known.life = *life;
    return has_restarted;
}

void NodeLiveness::part(RaftNode node, std::int64_t now) {
    std::lock_guard lock(mutex_);
    Node& known = nodes_[node];
    known.part_at = known.last_contact = now;
    known.silent = false;
}

std::int64_t NodeLiveness::part_at(RaftNode node) const {
    std::lock_guard lock(mutex_);
    const auto known = nodes_.find(node);
    return known == nodes_.end() ? INT64_MIN / 2 : known->second.part_at;
}

std::vector<RaftNode> NodeLiveness::newly_timed_out(std::int64_t now) {
    std::lock_guard lock(mutex_);
    std::vector<RaftNode> fallen;
    const std::int64_t asleep = now - std::exchange(looked_at_, now);
    for (auto& [node, known] : nodes_) {
        if (asleep > silence_ / 4) {
            known.last_contact = std::min(now, known.last_contact + asleep);
            known.part_at = std::min(now, known.part_at + asleep);
        }
        if (known.silent || now - known.last_contact < silence_) continue;
        known.silent = true;
        fallen.push_back(node);
    }
    return fallen;
}

}  // namespace aerolith
