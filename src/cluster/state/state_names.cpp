#include "cluster/state/state_names.h"

#include "common/bytes.h"

namespace aerolith::state_names {

std::string applied(std::uint64_t group) {
    return with_big_endian(kAppliedPrefix, group);
}

std::string shard(std::uint64_t id) {
    return with_big_endian(kShardPrefix, id);
}

std::string group_record(std::uint64_t group, std::string_view record) {
    return with_big_endian(kGroupPrefix, group).append(record);
}

std::string incomplete_group(std::uint64_t group) {
    return with_big_endian(group_record(0, {}), group);
}

std::string group_snapshot_horizon(std::uint64_t group) {
    return incomplete_group(group) + "horizon";
}

std::string index_rule(std::uint32_t index_id) {
    return with_big_endian(kIndexRulePrefix, index_id);
}

std::string assigned_keys(std::uint64_t group) {
    return with_big_endian(kAssignedKeysPrefix, group);
}

std::string erased_index(std::uint32_t index_id) {
    return with_big_endian(kErasedIndexPrefix, index_id);
}

std::string digest_plan(std::uint64_t index) {
    return with_big_endian(kDigestsPrefix, index);
}

std::string digests(std::uint64_t index, std::uint64_t node) {
    return with_big_endian(digest_plan(index), node);
}

std::string sequence(std::uint32_t oid, std::uint64_t generation) {
    return with_big_endian(kSequencePrefix, oid, generation);
}

std::string member(std::uint64_t node) {
    return with_big_endian(kMemberPrefix, node);
}

std::string member_key(std::uint64_t node) {
    return with_big_endian(kMemberKeyPrefix, node);
}

std::string evidence(std::uint64_t node) {
    return with_big_endian(kEvidencePrefix, node);
}

std::string standing(std::uint64_t node) {
    return with_big_endian(kAdminStatePrefix, node);
}

std::string repair(std::uint64_t group) {
    return with_big_endian(kRepairPrefix, group);
}

std::string labels(std::uint64_t node) {
    return with_big_endian(kLabelsPrefix, node);
}

std::string dropped_index(Timestamp commit, std::uint32_t index_id) {
    return with_big_endian(kDroppedIndexPrefix, commit.value, index_id);
}

std::string commit_slot(std::uint64_t node, std::uint32_t slot) {
    return with_big_endian(kCommitSlotPrefix, node, slot);
}

std::string table_locks(std::uint32_t table) {
    return with_big_endian(kTableLocksPrefix, table);
}

std::string lock_traces(std::uint32_t bucket) {
    return with_big_endian(kLockTracesPrefix, bucket);
}

}  // namespace aerolith::state_names
