#include "cluster/enrolment/enrolment_service.h"
#include "cluster/membership/cluster_version.h"
#include "cluster/shards/shard_map.h"
#include "cluster/signing/fault_proof.h"
#include "ddl/sharding/operator_statement.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/node/cluster_node.h"

namespace aerolith {
namespace {

std::string_view role_word(RaftRole role) {
    switch (role) {
        case RaftRole::kVoter:
            return "voter";
        case RaftRole::kStandby:
            return "standby";
        default:
            return "spare";
    }
}

/// Combines the registered members with the Raft configuration. During a membership change a node may be in only one of
/// them.
Result<std::map<RaftNode, std::string_view>> roles_of(const ClusterMembership& membership,
                                                      const AddressBook& members,
                                                      const RaftConfiguration& group) {
    std::map<RaftNode, std::string_view> roles;
    for (const auto& [node, address] : members) roles[node] = "joining";
    for (const RaftMember& member : group)
        roles[member.id] =
            TRY(membership.was_removed(member.id)) ? "leaving" : role_word(member.role);
    return roles;
}

std::string_view state_word(const ClusterMembership& membership, RaftNode node, bool lied) {
    const NodeAdminState standing = membership.standing(node);
    if (lied) return "convicted";
    if (standing.quarantined) return "quarantined";
    if (standing.decommissioning) return "decommissioning";
    return standing.draining ? "draining" : "active";
}

}  // namespace

Status produce_nodes(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) {
        return row.set("node", 1)
            .set("role", "standalone")
            .set("is_leader", true)
            .set("is_self", true)
            .set("connected", true)
            .set("state", "active")
            .emit();
    }
    const AddressBook members = TRY(cluster->membership().members());
    const RaftNode self = cluster->configuration().node;
    const RaftNode leader = cluster->replica().leadership().leader;
    const auto liars = cluster->replica().evidence();
    LabelsOfNodes labels = TRY(cluster->membership().labels());
    const auto roles =
        TRY(roles_of(cluster->membership(), members, cluster->replica().status().configuration));
    for (const auto& [node, role] : roles) {
        row.set("node", node);
        if (auto found = members.find(node); found != members.end())
            row.set("address", to_string(found->second));
        row.set("role", role).set("is_leader", node == leader).set("is_self", node == self);
        row.set("connected", node == self || cluster->connected(node));
        row.set("labels", to_string(labels[node]));
        const std::uint32_t version =
            node == self ? newest_cluster_version() : cluster->version_of(node);
        if (version != 0) row.set("version", version);
        TRY(row.set("state", state_word(cluster->membership(), node, liars.contains(node))).emit());
    }
    return {};
}

/// Lists the Raft groups as this node sees them. Empty on a standalone server.
Status produce_raft_groups(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    for (const auto& replica : cluster->groups().all()) {
        const RaftStatus status = replica->status();
        row.set("consensus_group", replica->group()).set("term", status.term);
        if (status.leader != 0) row.set("leader", status.leader);
        TRY(row.set("last_index", status.last_index)
                .set("commit_index", status.commit)
                .set("applied_index", replica->applied_index())
                .set("holds_lease", replica->holds_lease(status.term))
                .emit());
    }
    return {};
}

/// Lists the members of each Raft group.
Status produce_replicas(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    for (const auto& replica : cluster->groups().all()) {
        const RaftStatus status = replica->status();
        for (const RaftMember& member : status.configuration) {
            TRY(row.set("consensus_group", replica->group())
                    .set("node", member.id)
                    .set("role",
                         member.role == RaftRole::kVoter && member.id == replica->planned_witness()
                             ? "witness"
                             : role_word(member.role))
                    .set("is_leader", member.id == status.leader)
                    .emit());
        }
    }
    return {};
}

/// Lists the changes that wait for approvals in byzantine mode.
Status produce_proposals(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    for (const ChangeProposal& proposal : TRY(cluster->administration().proposals())) {
        TRY(row.set("id", proposal.change.id())
                .set("change", proposal.change.describe())
                .set("approved_by", fmt::to_string(fmt::join(proposal.approved_by, ",")))
                .set("needed", proposal.needed)
                .set_time("proposed_at", proposal.proposed_at)
                .emit());
    }
    return {};
}

/// Lists the join tokens, with the nodes that they have enrolled.
Status produce_join_tokens(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    for (const JoinToken& token : TRY(cluster->enrolment().tokens())) {
        std::vector<RaftNode> nodes;
        for (const EnrolledNode& each : token.nodes) nodes.push_back(each.node);
        if (token.max_uses != 0) row.set("uses_left", token.max_uses - nodes.size());
        TRY(row.set("id", token.id())
                .set_time("created_at", token.created_at)
                .set_time("expires_at", token.expires_at)
                .set("nodes", fmt::to_string(fmt::join(nodes, ",")))
                .emit());
    }
    return {};
}

/// Shows the last log index that this node knows to be certified, and the nodes that signed it.
Status produce_certificates(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    const RaftReplica& replica = cluster->replica();
    row.set("consensus_group", kSystemGroup).set("replication", name_of(replica.replication()));
    if (replica.replication() == ReplicationMode::kUnsigned) return row.emit();
    const CertificateStatus certificate = replica.certificate();
    return row.set("index", certificate.index)
        .set("term", certificate.term)
        .set("head", to_hex(bytes_of(certificate.head)))
        .set("signers", fmt::to_string(fmt::join(certificate.signers, ",")))
        .set("rejected", certificate.refused)
        .set("honoured_complaints", certificate.elections.honoured_complaints)
        .set("ignored_complaints", certificate.elections.ignored_complaints)
        .set("ignored_messages", certificate.elections.ignored_messages)
        .set("barred", fmt::to_string(fmt::join(certificate.elections.barred, ",")))
        .emit();
}

/// Lists the nodes that are proven to be Byzantine. The other nodes ignore their messages.
Status produce_evidence(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    const RaftReplica& replica = cluster->replica();
    for (const auto& [node, evidence] : replica.evidence()) {
        const std::string& name = replica.signing().cluster;
        const auto offence = contradiction(evidence.context(name), evidence);
        if (may_operate_cluster(context.session))  // the proof may quote log entries
            row.set("proof", fault_proof_to_json({name, evidence}));
        TRY(row.set("consensus_group", evidence.group)
                .set("node", node)
                .set("violation", offence.value_or("unknown"))
                .set("term", evidence.first.statement.term)
                .emit());
    }
    return {};
}

}  // namespace aerolith
