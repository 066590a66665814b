#include "cluster/placement/tolerance_check.h"

#include "cluster/commands/set_group_repairs.h"
#include "cluster/membership/node_admin_state.h"
#include "cluster/placement/group_plan.h"
#include "cluster/shards/dropped_indexes.h"
#include "cluster/shards/shard_assignment.h"
#include "storage/encoding/fields.h"

namespace aerolith {
namespace {

class ToleranceChecker {
  public:
    ToleranceChecker(MvccStore& store, const std::set<RaftNode>& members)
        : store_(store), members_(members), staying_(members) {}

    Result<bool> run(const SetGroupPlacement& change) {
        labels_ = TRY(read_labels(store_));
        const NodeAdminStates states = TRY(read_admin_states(store_));
        for (const auto& [node, state] : states)
            if (state.decommissioning) staying_.erase(node);
        const GroupDirectory before = TRY(GroupDirectory::read(store_));
        GroupPlacement after{
            change.directory.value_or(before), TRY(read_index_rules(store_)), {}, {}};
        for (const auto& [index, rule] : change.rules) {
            const auto old = after.rules.find(index);
            if (!TRY(may_set_rule(index, old == after.rules.end() ? nullptr : &old->second, rule)))
                return false;
            after.rules[index] = rule;
        }
        for (std::uint64_t group = kFirstCommitGroup; after.directory.find(group); ++group) {
            const GroupSpec& spec = *after.directory.find(group);
            if (!TRY(may_set_group(group, before.find(group), spec)) ||
                (!before.find(group) &&
                 !may_add_byzantine_group(before, spec.policy, staying_, labels_)))
                return false;
        }
        if (change.shards.empty() || after.directory.groups.empty()) return true;
        StoredShardMap map;
        TRY(map.refresh(store_));
        after.shards = map.after(change.shards);
        const auto dropped = TRY(read_dropped_indexes(store_));
        for (const auto& [index, dropped_at] : dropped) after.dropped.insert(index);
        return moves_only_to_tolerant_groups(map.shards(), after);
    }

  private:
    std::size_t faults_of(const ReplicaPolicy& policy) {
        const auto [known, is_new] = faults_.try_emplace(policy);
        if (is_new) known->second = required_faults(policy, staying_, labels_);
        return known->second;
    }

    std::size_t count_members(const std::set<RaftNode>& nodes) const {
        return static_cast<std::size_t>(
            std::ranges::count_if(nodes, [&](RaftNode node) { return members_.contains(node); }));
    }

    std::size_t tolerated_by(const GroupSpec& group) const {
        return max_faulty_voters(ReplicationMode::kByzantine, group.members.empty()
                                                                  ? members_.size()
                                                                  : count_members(group.members));
    }

    /// The rule of a new index precedes the commit of its row, so an index without a rule can get any.
    Result<bool> may_set_rule(std::uint32_t index, const IndexRule* old, const IndexRule& rule) {
        RowBuffer row;
        const MvccStore::Version version = TRY(store_.latest(committed_rule_key(index), row));
        if (version.found && !version.deleted) {
            if (const Result<IndexRule> committed = decode_fields<IndexRule>(row.view());
                committed.ok())
                return faults_of(rule.policy) >= faults_of(committed->policy);
        }
        if (!old || old->is_tentative) return true;
        return rule != IndexRule() && !rule.is_tentative &&
               faults_of(rule.policy) >= faults_of(old->policy);
    }

    Result<bool> may_set_group(std::uint64_t group, const GroupSpec* old, const GroupSpec& spec) {
        if (old && (old->policy != spec.policy || (old->has_ended() && old->state != spec.state)))
            return false;
        if (spec.has_ended() && !(old && old->has_ended()) &&
            !(old && spec.state == GroupSpec::State::kLost && TRY(may_be_lost(group, *old))))
            return false;
        if (old && old->members == spec.members && old->witness == spec.witness) return true;
        // A witness deletes its copy of the rows.
        if (spec.witness != 0 && (spec.members.size() != 2 || spec.members.contains(spec.witness)))
            return false;
        return tolerated_by(spec) >=
               std::min(faults_of(spec.policy), old ? tolerated_by(*old) : SIZE_MAX);
    }

    Result<bool> may_be_lost(std::uint64_t group, const GroupSpec& spec) {
        for (const GroupRepair& repair : TRY(read_group_repairs(store_)))
            if (repair.group == group && !repair.is_finished) return true;
        if (spec.members.empty()) return false;
        const std::size_t faults =
            max_faulty_voters(ReplicationMode::kByzantine, spec.members.size());
        return faults == 0 || spec.members.size() - count_members(spec.members) > faults;
    }

    bool moves_only_to_tolerant_groups(const std::vector<Shard>& before,
                                       const GroupPlacement& after) {
        const ShardAssignment assignment(after);
        for (const ShardAssignment::Slice& slice : assignment.slices()) {
            if (faults_of(after.directory.find(slice.group)->policy) >=
                faults_of(slice.rule.policy))
                continue;
            for (std::size_t i = shard_at(before, slice.keys.start);
                 i < before.size() && before[i].start < slice.keys.end; ++i)
                if (before[i].group != slice.group && before[i].group != kSystemGroup) return false;
        }
        return true;
    }

    MvccStore& store_;
    const std::set<RaftNode>& members_;
    std::set<RaftNode> staying_;
    LabelsOfNodes labels_;
    std::map<ReplicaPolicy, std::size_t> faults_;
};

}  // namespace

Result<bool> keeps_fault_tolerance(MvccStore& store, const SetGroupPlacement& change,
                                   const std::set<RaftNode>& members) {
    return ToleranceChecker(store, members).run(change);
}

}  // namespace aerolith
