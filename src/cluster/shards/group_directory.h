#pragma once

#include <map>
#include <set>

#include "cluster/raft/raft_types.h"
#include "cluster/shards/group_ownership.h"

namespace aerolith {

/// The table options `replicas` and `placement`. Each commit group stores the rows of one policy.
struct ReplicaPolicy {
    static constexpr std::uint32_t kAll = UINT16_MAX;  ///< `replicas = 'all'`, only without labels

    std::uint32_t replicas = 0;  ///< 0: all nodes with `labels`, or the default if there are none
    std::string labels{};        ///< in the text form of node_labels.h
    /// Returns whether every node stores the rows and reads them under its lease; see ReferenceGroups.
    bool is_reference() const { return replicas == kAll; }
    auto operator<=>(const ReplicaPolicy&) const = default;
    void fields(auto& archive) { archive(replicas, labels); }
};

/// The intended state of a commit group. Its leader changes the Raft configuration to match.
struct GroupSpec {
    enum class State : std::uint8_t {
        kActive,
        kDraining,  ///< has no shards, but may still own keys
        kIdle,      ///< owns no keys
        kLost,      ///< its nodes were removed while it was vacant; never runs again
        kDeleted,   ///< was idle for longer than any commit can last; never runs again
    };
    ReplicaPolicy policy{};
    State state = State::kActive;
    std::set<RaftNode> members{};  ///< the nodes that store the rows; empty: all nodes
    RaftNode witness = 0;          ///< the third voter of a group with two members
    bool is_pinned = false;        ///< MOVE REPLICA chose the members

    // The last observations of the system group's leader
    std::set<RaftNode> voters{};
    bool is_down = false;    ///< no majority of `voters` is reachable
    bool is_vacant = false;  ///< is draining or down, and has only keys of dropped indexes
    Timestamp lost_at{};     ///< for kLost: at or above its last commit

    bool operator==(const GroupSpec&) const = default;
    void fields(auto& archive) {
        archive(policy, state, members, witness, is_pinned, voters, is_down, is_vacant, lost_at);
    }

    bool has_ended() const { return state == State::kLost || state == State::kDeleted; }
    /// Returns whether transactions can write to the group's journal. This never changes.
    bool has_journal() const { return policy == ReplicaPolicy(); }
    /// Returns `members` and the witness.
    std::set<RaftNode> planned_voters() const;
};

/// The placement of a ledger table's history, which shares its index with that of all other tables.
struct HistoryRule {
    std::string prefix;  ///< of the keys of its blocks
    std::string labels;

    bool operator==(const HistoryRule&) const = default;
    void fields(auto& archive) { archive(prefix, labels); }
};

/// The commit groups of a cluster. The ids of lost and deleted groups are not reused. The first is always active, with the default
/// policy. Stored as the number of groups (u32), followed by the fields.
struct GroupDirectory {
    std::uint32_t min_groups = 0;          ///< the value of --commit-groups
    std::vector<GroupSpec> groups;         ///< from kFirstCommitGroup on
    std::vector<HistoryRule> histories{};  ///< in key order
    /// Whether the tables with the default policy have enough rows for every node to lead one of their groups.
    bool has_group_per_node = false;
    bool operator==(const GroupDirectory&) const = default;
    void fields(auto& archive) { archive(min_groups, groups, histories, has_group_per_node); }

    /// Returns the applied directory, which is empty if the cluster has no commit groups.
    static Result<GroupDirectory> read(MvccStore& store);
    /// Like read(), from the store's StateCache.
    static Result<std::shared_ptr<const GroupDirectory>> cached(MvccStore& store);
    std::string encode() const;

    /// Returns nullptr if `group` is not a commit group.
    const GroupSpec* find(std::uint64_t group) const;
    /// Returns whether `group` is active and has the policy.
    bool accepts(std::uint64_t group, const ReplicaPolicy& policy) const;
    /// Returns the ids of the active groups with the policy, ascending.
    std::vector<std::uint64_t> pool(const ReplicaPolicy& policy) const;
    /// Like pool(), but without the groups that are down, unless all are.
    std::vector<std::uint64_t> live_pool(const ReplicaPolicy& policy) const;
    bool is_down(std::uint64_t group) const;
    bool is_lost(std::uint64_t group) const;
    /// Returns whether the group is lost or deleted.
    bool has_ended(std::uint64_t group) const { return find(group) && find(group)->has_ended(); }
    /// Returns GroupSpec::planned_voters() by group id, for the groups that do not use all nodes.
    std::map<std::uint64_t, std::set<RaftNode>> members() const;
};

/// Specifies where the keys of one index belong. Keys without a rule have the default policy.
struct IndexRule {
    ReplicaPolicy policy{};
    /// The same nonzero number for a table, the tables that are colocated with it, and their indexes and large values.
    std::uint64_t family = 0;
    bool is_table = false;
    bool is_tentative = false;  ///< the creation of the index is not known to have committed
    std::uint32_t colocated_with =
        0;  ///< for an index that is divided like its table: the table's index id
    bool operator==(const IndexRule&) const = default;
    void fields(auto& archive) { archive(policy, family, is_table, is_tentative, colocated_with); }
};
/// The system index of committed_rule_key().
inline constexpr std::uint32_t kCommittedRuleIndex = 31;
/// Rules by index id.
using IndexRules = std::map<std::uint32_t, IndexRule>;

/// Returns the applied rules. The rule of a dropped index exists until the index is purged.
Result<IndexRules> read_index_rules(MvccStore& store);
/// Returns the key of the row in which transactions store the rule of an index; see txn/placement/committed_rules.h.
std::string committed_rule_key(std::uint32_t index);
/// Returns all keys that the shard map has ever assigned to the group. Returns nullopt unless a checked log has created
/// the group, with a policy other than the default.
Result<std::optional<SpanSet>> read_assigned_keys(MvccStore& store, std::uint64_t group);
/// Returns all keys of an index.
KeySpan keys_of_index(std::uint32_t index);

}  // namespace aerolith
