#include "sim/replica/groups_story.h"

#include "cluster/commands/list.h"

namespace aerolith::sim {

namespace {

std::vector<Shard> shards(std::uint64_t groups) {
    std::vector<Shard> map;
    for (std::uint64_t group = 1; group <= groups; ++group) {
        const char start = static_cast<char>('a' + group);
        map.push_back({{group},
                       group,
                       group == 1 ? "" : std::string(1, start),
                       group == groups ? "" : std::string(1, static_cast<char>(start + 1))});
    }
    return map;
}

}  // namespace

std::unique_ptr<ReplicaNode> GroupsStory::make_node(RaftNode id) {
    std::unique_ptr<ReplicaNode> node = ReplicaStory::make_node(id);
    node->configure = [this, made = node.get()](RaftReplica& replica) {
        if (replica.group() != kSystemGroup) return;
        replica.set_on_shard_map([this, made] {
            Status followed = made->groups().follow_stored_map();
            if (!followed.ok()) fail(followed.error().message());
        });
    };
    return node;
}

std::uint64_t GroupsStory::last_group(ReplicaNode& node) {
    std::string value;
    const Result<bool> found = node.store().get_state(state_names::kShardMap, value);
    return found.ok() && *found ? ShardMap::decode(value)->back().group : kSystemGroup;
}

void GroupsStory::propose() {
    ReplicaStory::propose();
    if (random_.below(20) == 0) propose_group();
    propose_part();
}

void GroupsStory::propose_group() {
    ReplicaNode* lead = leader();
    if (!lead || last_group(*lead) >= kMaxGroups) return;
    const std::string map = ShardMap::encode(shards(last_group(*lead) + 1));
    lead->replica().propose(encode_entry(SetShardMap{map}), {}, [](const Status&) {});
}

void GroupsStory::propose_part() {
    const std::uint64_t group = 2 + random_.below(kMaxGroups - 1);
    ReplicaNode* node = leader(group);
    if (!node) return;
    const std::uint64_t number = ++last_part_;
    auto index = std::make_shared<std::uint64_t>(0);
    ProposeOptions options;
    options.index = index.get();
    node->groups().find(group)->propose(
        encode_entry(StagePart{1, number, {}}), options,
        [this, group, number, index](const Status& status) {
            if (status.ok()) acknowledged_parts_[{group, *index}] = number;
            if (!status.ok() && status.error().state() == SqlState::kCannotConnectNow)
                refused_parts_.insert(number);
        });
}

void GroupsStory::check_content() {
    ReplicaStory::check_content();
    for (RaftNode id = 1; id <= count(); ++id) {
        std::map<Part, std::uint64_t> kept;
        auto parts = node(id).store().iterate_state(state_names::kPartPrefix);
        for (parts->seek(state_names::kPartPrefix); parts->valid(); parts->next()) {
            const char* name = parts->key().data() + state_names::kPartPrefix.size();
            ByteReader body(parts->value());
            const std::uint64_t number = StagePart::decode(body)->number;
            kept[{load_big<std::uint64_t>(name), load_big<std::uint64_t>(name + 8)}] = number;
            if (refused_parts_.contains(number))
                return fail(fmt::format("node {} has part {}, which was refused", id, number));
        }
        for (const auto& [part, number] : acknowledged_parts_) {
            const auto found = kept.find(part);
            if (found == kept.end() || found->second != number)
                return fail(fmt::format("node {} has lost part {} at {} in group {}", id, number,
                                        part.second, part.first));
        }
    }
}

}  // namespace aerolith::sim
