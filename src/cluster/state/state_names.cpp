#include "cluster/state/state_names.h"

#include "common/bytes.h"

namespace aerolith::state_names {

std::string applied(std::uint64_t group) {
    std::string name(kAppliedPrefix);
    append_big(name, group);
    return name;
}

std::string shard(std::uint64_t id) {
    std::string name(kShardPrefix);
    append_big(name, id);
    return name;
}

std::string group_record(std::uint64_t group, std::string_view record) {
    std::string name(kGroupPrefix);
    append_big(name, group);
    return name.append(record);
}

std::string incomplete_group(std::uint64_t group) {
    std::string name = group_record(0, {});
    append_big(name, group);
    return name;
}

std::string group_snapshot_horizon(std::uint64_t group) {
    return incomplete_group(group) + "horizon";
}

std::string index_rule(std::uint32_t index_id) {
    std::string name(kIndexRulePrefix);
    append_big(name, index_id);
    return name;
}

std::string erased_index(std::uint32_t index_id) {
    std::string name(kErasedIndexPrefix);
    append_big(name, index_id);
    return name;
}

std::string digest_plan(std::uint64_t index) {
    std::string name(kDigestsPrefix);
    append_big(name, index);
    return name;
}

std::string digests(std::uint64_t index, std::uint64_t node) {
    std::string name = digest_plan(index);
    append_big(name, node);
    return name;
}

std::string sequence(std::uint32_t oid, std::uint64_t generation) {
    std::string name(kSequencePrefix);
    append_big(name, oid);
    append_big(name, generation);
    return name;
}

std::string member(std::uint64_t node) {
    std::string name(kMemberPrefix);
    append_big(name, node);
    return name;
}

std::string evidence(std::uint64_t node) {
    std::string name(kEvidencePrefix);
    append_big(name, node);
    return name;
}

std::string standing(std::uint64_t node) {
    std::string name(kAdminStatePrefix);
    append_big(name, node);
    return name;
}

std::string repair(std::uint64_t group) {
    std::string name(kRepairPrefix);
    append_big(name, group);
    return name;
}

std::string labels(std::uint64_t node) {
    std::string name(kLabelsPrefix);
    append_big(name, node);
    return name;
}

std::string dropped_index(Timestamp commit, std::uint32_t index_id) {
    std::string name(kDroppedIndexPrefix);
    append_big(name, commit.value);
    append_big(name, index_id);
    return name;
}

std::string commit_slot(std::uint64_t node, std::uint32_t slot) {
    std::string name(kCommitSlotPrefix);
    append_big(name, node);
    append_big(name, slot);
    return name;
}

std::string table_locks(std::uint32_t table) {
    std::string name(kTableLocksPrefix);
    append_big(name, table);
    return name;
}

}  // namespace aerolith::state_names
