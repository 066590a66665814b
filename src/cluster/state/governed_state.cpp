#include "cluster/state/governed_state.h"

#include <algorithm>

#include "cluster/commands/list.h"
#include "cluster/rpc/node_address.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/system_entry_checker.h"

namespace aerolith {
namespace {

template <class T>
std::optional<T> governed_command(std::string_view entry) {
    if (!is_entry_of(T::kId, entry)) return std::nullopt;
    ByteReader reader(entry.substr(sizeof(CommandKind)));
    Result<T> command = decode_body<T>(reader);
    if (!command.ok()) return std::nullopt;
    return std::move(*command);
}

Result<std::map<RaftNode, std::string>> read_states_by_node(MvccStore& store,
                                                            std::string_view prefix) {
    std::map<RaftNode, std::string> values;
    const auto states = store.iterate_state(prefix);
    for (states->seek(prefix); states->valid(); states->next()) {
        if (states->key().size() != prefix.size() + sizeof(RaftNode))
            return Error(SqlState::kDataCorrupted, "stored list of cluster members is corrupt");
        values[load_big<RaftNode>(states->key().data() + prefix.size())] = states->value();
    }
    TRY(states->status());
    return values;
}

/// Returns whether the approval of the affected node suffices.
bool concerns_only_its_node(const ClusterChange& change) {
    using enum ClusterChange::Kind;
    return change.kind == kMove || change.kind == kDrain || change.kind == kResume;
}

/// Returns the member whose place a new node takes, or 0.
RaftNode predecessor_in(const ClusterChange& change) {
    return change.kind == ClusterChange::Kind::kAdmit ? replaced_node(change.labels) : 0;
}

}  // namespace

Result<GovernedState> GovernedState::read(MvccStore& store) {
    GovernedState state;
    // First, so that another thread never misses both a change and the approvals that it has consumed.
    if (std::string value; TRY(store.get_state(state_names::kApprovals, value))) {
        ByteReader reader(value);
        state.record_ = TRY(decode_body<Record>(reader));
    }
    if (std::string value; TRY(store.get_state(state_names::kVersion, value)))
        state.version_ = TRY(ByteReader(value).get<std::uint32_t>());
    state.epoch_ = TRY(read_checked_epoch(store, kSystemGroup));
    state.order_ = TRY(read_mode_change(store));
    state.addresses_ = TRY(read_states_by_node(store, state_names::kMemberPrefix));
    state.labels_ = TRY(read_states_by_node(store, state_names::kLabelsPrefix));
    state.keys_ = TRY(read_member_keys(store));
    state.standings_ = TRY(read_admin_states(store));
    return state;
}

bool GovernedState::covers(std::string_view entry) {
    constexpr CommandKind kKinds[] = {Approve::kId,   SetMember::kId,  SetAdminState::kId,
                                      SetLabels::kId, SetVersion::kId, SetReplication::kId};
    return std::ranges::any_of(kKinds,
                               [&](CommandKind kind) { return is_entry_of(kind, entry); }) ||
           epoch_of_entry(entry);
}

std::string_view GovernedState::address_of(RaftNode node) const {
    const auto found = addresses_.find(node);
    return found == addresses_.end() ? std::string_view() : found->second;
}

NodeAdminState GovernedState::standing(RaftNode node) const {
    const auto found = standings_.find(node);
    return found == standings_.end() ? NodeAdminState() : found->second;
}

std::string GovernedState::labels_of(RaftNode node) const {
    const auto found = labels_.find(node);
    return found == labels_.end() ? std::string() : found->second;
}

// An announced change leads away from the mode in force.
bool GovernedState::has_left_byzantine_mode() const {
    return order_ && order_->changes_in_force() > *epoch_ &&
           order_->in_force != (order_->mode == ReplicationMode::kByzantine);
}

std::size_t GovernedState::approvals_needed() const {
    if (!is_checked() || has_left_byzantine_mode()) return 1;
    const auto members =
        std::ranges::count_if(addresses_, [](const auto& each) { return !each.second.empty(); });
    return max_faulty_voters(ReplicationMode::kByzantine, static_cast<std::size_t>(members)) + 1;
}

std::set<RaftNode> GovernedState::approvers_of(const ClusterChange& change) const {
    std::set<RaftNode> nodes;
    for (const Approval& approval : record_.approvals)
        if (approval.change == change && is_member(approval.node)) nodes.insert(approval.node);
    return nodes;
}

bool GovernedState::is_approved(const ClusterChange& change) const {
    const std::set<RaftNode> nodes = approvers_of(change);
    return nodes.size() >= approvals_needed() ||
           (concerns_only_its_node(change) && nodes.contains(change.node));
}

std::int64_t GovernedState::last_signed_at(RaftNode node) const {
    const auto found = std::ranges::find(record_.signers, node, &Signer::node);
    return found == record_.signers.end() ? 0 : found->signed_at;
}

Approve GovernedState::sign(RaftNode node, const SigningOptions& signing, std::int64_t now,
                            ClusterChange change, bool withdraws) const {
    Approve command{node, std::max(now - 1, last_signed_at(node)) + 1, record_.changes_made,
                    withdraws, std::move(change)};
    command.signature = signing.signatures->sign(command.signed_bytes(signing.cluster));
    return command;
}

GovernedState::Ruling GovernedState::rule_on(const Approve& command) const {
    using enum SystemEntryVerdict;
    constexpr std::size_t kMaxTextBytes = 4096;
    const ClusterChange& change = command.change;
    if (change.kind > ClusterChange::Kind::kReplicate ||
        change.mode > ReplicationMode::kByzantine ||
        change.labels.size() + change.address.size() > kMaxTextBytes)
        return {kRejected};
    // A node whose address has changed does not receive the log, so it cannot know the count.
    const bool is_current =
        command.changes_made == record_.changes_made ||
        (change.kind == ClusterChange::Kind::kMove && change.node == command.node);
    return {is_governed() && is_member(command.node) && keys_.contains(command.node) &&
                    !standing(command.node).quarantined && is_current &&
                    command.signed_at > last_signed_at(command.node)
                ? kAccepted
                : kIgnored};
}

GovernedState::Ruling GovernedState::rule_on(const CheckedEpoch& next) const {
    using enum SystemEntryVerdict;
    const bool is_valid =
        !is_checked() || (next.is_checked ? next.changes >= *epoch_ : has_left_byzantine_mode());
    return {is_valid ? kAccepted : kRejected};
}

GovernedState::Ruling GovernedState::rule_on(const SetMember& command, SigningGuards guards) const {
    using enum SystemEntryVerdict;
    const RaftNode node = command.node;
    if (node == 0 || !(command.address.empty() || parse_node_address(command.address).ok()))
        return {kRejected};
    if (!is_governed()) return {kAccepted};
    const std::string address(command.address);
    if (!addresses_.contains(node)) {
        if (address.empty() || !command.key) return {kIgnored};
        // With two keys that count, one operator could approve and endorse alone.
        if (const RaftNode old = replaced_node(labels_of(node));
            old != 0 && !(is_member(old) && standing(old).quarantined))
            return {kIgnored};
        return {kAccepted, ClusterChange{ClusterChange::Kind::kAdmit, node, labels_of(node),
                                         address, command.key->bytes}};
    }
    const bool changes_key =
        command.key && (!keys_.contains(node) || keys_.at(node) != command.key->bytes);
    const bool undoes_removal = !is_member(node) && !address.empty();
    if ((changes_key || undoes_removal) && guards.on(SigningGuards::kMemberKeys)) return {kIgnored};
    if (address == address_of(node)) return {kAccepted};
    if (address.empty()) return {standing(node).decommissioning ? kAccepted : kIgnored};
    return {kAccepted, ClusterChange{ClusterChange::Kind::kMove, node, {}, address}};
}

GovernedState::Ruling GovernedState::rule_on(const SetAdminState& command) const {
    using enum SystemEntryVerdict;
    using Kind = ClusterChange::Kind;
    const NodeAdminState before = standing(command.node);
    if (!is_governed() || command.standing == before) return {kAccepted};
    const std::pair<AdminStateChange, Kind> steps[] = {
        {AdminStateChange::kDrain, Kind::kDrain},
        {AdminStateChange::kResume, before.decommissioning ? Kind::kCancelRemoval : Kind::kResume},
        {AdminStateChange::kQuarantine, Kind::kQuarantine},
        {AdminStateChange::kEndQuarantine, Kind::kEndQuarantine},
        {AdminStateChange::kDecommission, Kind::kDecommission}};
    for (const auto& [step, kind] : steps) {
        if (!is_member(command.node) || changed(before, step) != command.standing) continue;
        if (is_step_of_replacement(command.node, step)) return {kAccepted};
        return {kAccepted, ClusterChange{kind, command.node}};
    }
    return {kIgnored};
}

// The removal follows the admission, so that the cluster never has fewer members, and a lower f.
bool GovernedState::is_step_of_replacement(RaftNode node, AdminStateChange step) const {
    if (step == AdminStateChange::kQuarantine)
        return std::ranges::any_of(record_.approvals, [&](const Approval& each) {
            return predecessor_in(each.change) == node && is_approved(each.change);
        });
    return step == AdminStateChange::kDecommission && standing(node).quarantined &&
           std::ranges::any_of(labels_, [&](const auto& each) {
               return is_member(each.first) && replaced_node(each.second) == node;
           });
}

GovernedState::Ruling GovernedState::rule_on(const SetLabels& command) const {
    using enum SystemEntryVerdict;
    if (!command.valid()) return {kRejected};
    if (!is_governed() || command.labels == labels_of(command.node)) return {kAccepted};
    if (is_member(command.node)) {
        if (const RaftNode old = replaced_node(command.labels);
            old != 0 && old != replaced_node(labels_of(command.node)))
            return {kIgnored};
        return {kAccepted, ClusterChange{ClusterChange::Kind::kLabel, command.node,
                                         std::string(command.labels)}};
    }
    // The labels of a new node precede its SetMember, which consumes the approvals.
    const bool is_admitted = std::ranges::any_of(record_.approvals, [&](const Approval& each) {
        return each.change.kind == ClusterChange::Kind::kAdmit &&
               each.change.node == command.node && each.change.labels == command.labels &&
               is_approved(each.change);
    });
    return {is_admitted ? kAccepted : kIgnored};
}

// The versions that a binary supports differ between nodes; see may_append().
GovernedState::Ruling GovernedState::rule_on(const SetVersion& command) const {
    using enum SystemEntryVerdict;
    if (command.version < version_) return {kRejected};
    if (!is_governed() || command.version == version_) return {kAccepted};
    return {kAccepted,
            ClusterChange{.kind = ClusterChange::Kind::kUpgrade, .version = command.version}};
}

// The nodes can act on an announced change, so the announcement consumes the approvals.
GovernedState::Ruling GovernedState::rule_on(const SetReplication& command) const {
    using enum SystemEntryVerdict;
    const ReplicationModeChange& next = command.order;
    const std::uint64_t epoch = epoch_.value_or(0);
    const std::uint64_t known = std::max<std::uint64_t>(epoch, order_ ? order_->changes : 0);
    if (next.changes <= epoch || next.changes > known + 1) return {kRejected};
    if (!is_governed() || (order_ && order_->mode == next.mode && order_->changes == next.changes))
        return {kAccepted};
    return {kAccepted, ClusterChange{.kind = ClusterChange::Kind::kReplicate, .mode = next.mode}};
}

GovernedState::Ruling GovernedState::rule_on_entry(std::string_view entry,
                                                   SigningGuards guards) const {
    if (const auto command = governed_command<Approve>(entry)) return rule_on(*command);
    if (const auto command = governed_command<SetMember>(entry)) return rule_on(*command, guards);
    if (const auto command = governed_command<SetAdminState>(entry)) return rule_on(*command);
    if (const auto command = governed_command<SetLabels>(entry)) return rule_on(*command);
    if (const auto command = governed_command<SetVersion>(entry)) return rule_on(*command);
    if (const auto command = governed_command<SetReplication>(entry)) return rule_on(*command);
    if (const auto epoch = epoch_of_entry(entry)) return rule_on(*epoch);
    return {SystemEntryVerdict::kRejected};
}

std::optional<ClusterChange> GovernedState::change_of(std::string_view entry) const {
    return rule_on_entry(entry).change;
}

// An approval can be withdrawn while an honest leader logs the change, so a missing one convicts no leader.
SystemEntryVerdict GovernedState::check(std::string_view entry,
                                        const SigningOptions& signing) const {
    using enum SystemEntryVerdict;
    const Ruling ruling = rule_on_entry(entry, signing.guards);
    if (ruling.verdict == kRejected) return kRejected;
    if (!signing.guards.on(SigningGuards::kApprovals)) return kAccepted;
    if (ruling.verdict == kIgnored || (ruling.change && !is_approved(*ruling.change)))
        return kIgnored;
    const std::optional<Approve> approval = governed_command<Approve>(entry);
    return !approval || signing.signatures->verify(keys_.at(approval->node),
                                                   approval->signed_bytes(signing.cluster),
                                                   approval->signature)
               ? kAccepted
               : kRejected;
}

void GovernedState::record(const Approve& command) {
    std::erase_if(record_.signers, [&](const Signer& each) { return each.node == command.node; });
    record_.signers.push_back({command.node, command.signed_at});
    std::vector<Approval>& approvals = record_.approvals;
    std::erase_if(approvals, [&](const Approval& each) {
        return each.node == command.node && each.change == command.change;
    });
    if (command.withdraws) return;
    if (std::cmp_equal(std::ranges::count(approvals, command.node, &Approval::node),
                       kMaxApprovalsPerNode))
        approvals.erase(std::ranges::find(approvals, command.node, &Approval::node));
    approvals.push_back({command.node, command.signed_at, command.change});
}

void GovernedState::consume(const ClusterChange& change) {
    using Kind = ClusterChange::Kind;
    // A faulty member must not be able to invalidate the approvals that others are sending.
    if (approvers_of(change).size() >= approvals_needed()) ++record_.changes_made;
    const RaftNode old = predecessor_in(change);
    std::erase_if(record_.approvals, [&](const Approval& each) {
        return each.change == change || change.kind == Kind::kReplicate ||
               (change.kind == Kind::kAdmit && each.change.node == change.node) ||
               (old != 0 && (each.node == old || predecessor_in(each.change) == old));
    });
}

void GovernedState::apply(std::string_view entry) {
    if (const std::optional<ClusterChange> change = change_of(entry)) consume(*change);
    if (const auto command = governed_command<Approve>(entry); command && is_checked())
        record(*command);
    if (const auto command = governed_command<SetMember>(entry)) {
        addresses_[command->node] = command->address;
        if (command->key) keys_[command->node] = command->key->bytes;
        if (is_checked() && command->address.empty())
            std::erase_if(record_.approvals, [&](const Approval& each) {
                return each.node == command->node || each.change.node == command->node;
            });
    }
    if (const auto command = governed_command<SetAdminState>(entry))
        standings_[command->node] = command->standing;
    if (const auto command = governed_command<SetLabels>(entry))
        labels_[command->node] = command->labels;
    if (const auto command = governed_command<SetVersion>(entry)) version_ = command->version;
    if (const auto command = governed_command<SetReplication>(entry)) order_ = command->order;
    if (const auto epoch = epoch_of_entry(entry))
        epoch_ = epoch->is_checked ? std::optional(epoch->changes) : std::nullopt;
    if (is_checked() && !is_governed()) record_.approvals.clear();
    // A repair in crash mode removes nodes too.
    if (const auto command = governed_command<SetGroupRepairs>(entry); command && !is_checked()) {
        for (const RaftNode node : command->removed) {
            addresses_[node].clear();
            standings_[node] = {.quarantined = true};
        }
    }
}

}  // namespace aerolith
