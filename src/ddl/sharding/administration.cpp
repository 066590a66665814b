// ALTER NODE, ALTER SHARD and ALTER CLUSTER: see cluster/membership/cluster_administration.h.
#include "parser/ast/administration.h"

#include "catalog/authority.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/sharding/operator_statement.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/tables/storage_clauses.h"
#include "txn/byzantine/fault_tolerance.h"
#include "txn/node/cluster_node.h"

namespace aerolith {
namespace {

using Verb = ast::AdministrationVerb;

std::string_view tag_of(Verb verb) {
    switch (verb) {
        case Verb::kLead:
        case Verb::kMoveReplica:
            return "ALTER SHARD";
        case Verb::kSetReplication:
        case Verb::kUpgrade:
            return "ALTER CLUSTER";
        default:
            return "ALTER NODE";
    }
}

Result<ClusterNode*> cluster_to_administer(std::string_view tag, StatementContext& context) {
    // These statements are not transactional: ROLLBACK could not undo them.
    TRY(outside_block(tag, context));
    if (!is_operator_statement(context, tag))
        if (Status allowed = require_superuser("administer a cluster", context); !allowed.ok())
            return allowed.take_error().hint(
                "A member of pg_operate_cluster can also send the statement, through the node's "
                "Unix socket.");
    ClusterNode* cluster = context.storage().cluster();
    if (!cluster)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "this node is not a member of a cluster")
            .hint(
                "To create a cluster from this node's data, restart it with --join and --expect.");
    return cluster;
}

Result<Shard> shard_of(const ast::AdministrationStatement& statement, StatementContext& context) {
    const auto shards = context.storage().shard_map().shards();
    for (const Shard& shard : *shards)
        if (shard.id.value == static_cast<std::uint64_t>(statement.shard)) return shard;
    return error(SqlState::kUndefinedObject, "shard {} does not exist", statement.shard)
        .at(statement.target_location);
}

void warn_unless(bool done, StatementContext& context, std::string what) {
    if (done) return;
    context.notice({.severity = Severity::kWarning,
                    .state = SqlState::kWarning,
                    .message = std::move(what),
                    .hint = "The operation continues in the background. Check its progress in "
                            "aerolith.raft_groups."});
}

Status lead(const ast::AdministrationStatement& statement, RaftNode node,
            ClusterAdministration& administration, StatementContext& context) {
    const std::uint64_t group = TRY(shard_of(statement, context)).group;
    if (TRY(administration.transfer_leadership(group, node, &context.cancel_token()))) return {};
    return error(SqlState::kCannotConnectNow, "node {} has not yet become the leader of shard {}",
                 node, statement.shard)
        .hint("Try again.");
}

void warn_of_few_voters(std::size_t voters, StatementContext& context) {
    if (tolerates_byzantine_node(voters)) return;
    context.notice(Severity::kWarning,
                   "a cluster with {} voting nodes cannot tolerate a Byzantine "
                   "node: at least four are required",
                   voters);
}

/// Warns first, so that an operator whose approval does not complete the removal is warned too.
Status remove_member(RaftNode node, ClusterNode& cluster, ClusterAdministration& administration,
                     StatementContext& context) {
    const RaftConfiguration members = cluster.replica().status().configuration;
    if (cluster.replica().replication() == ReplicationMode::kByzantine && is_voter(members, node))
        warn_of_few_voters(count_voters(members) - 1, context);
    return administration.remove_node(
        node, &context.cancel_token(),
        [&](const std::string& progress) { context.notice(Severity::kNotice, progress); });
}

/// Sets the replication mode. Nodes restart to switch to it.
Status replicate(const std::string_view mode, ClusterNode& cluster,
                 ClusterAdministration& administration, StatementContext& context) {
    if (!TRY(administration.set_replication(mode, &context.cancel_token()))) return {};
    context.notice(Severity::kNotice,
                   "all nodes will restart in the new replication mode; client connections will be "
                   "closed within a second");
    if (mode == name_of(ReplicationMode::kUnsigned))
        context.notice(Severity::kWarning, "switching to this replication mode cannot be undone");
    if (mode == name_of(ReplicationMode::kByzantine))
        warn_of_few_voters(count_voters(cluster.replica().status().configuration), context);
    if (mode == name_of(ReplicationMode::kByzantine) &&
        TRY(has_small_placed_group(context.storage().store())))
        context.notice(
            Severity::kWarning,
            "some tables cannot tolerate a Byzantine node: at least four replicas are required");
    return {};
}

/// RESET is represented by an empty label value.
Result<NodeLabels> label_changes(const ast::AdministrationStatement& statement) {
    const bool resets = statement.verb == Verb::kResetLabels;
    if (resets) TRY(check_reset(statement.labels));
    NodeLabels changes;
    for (const ast::Option& option : statement.labels) {
        const std::string_view dot = option.name_space.empty() ? "" : ".";
        TRY(add_label(changes, fmt::format("{}{}{}", option.name_space, dot, option.name),
                      resets ? std::string() : option_text(option)));
    }
    return changes;
}

Status administer(const ast::AdministrationStatement& statement, ClusterNode& cluster,
                  StatementContext& context) {
    ClusterAdministration administration =
        cluster.administration(is_operator_statement(context, tag_of(statement.verb)));
    CancelToken* cancel = &context.cancel_token();
    const auto node = static_cast<RaftNode>(statement.node);
    switch (statement.verb) {
        case Verb::kDrain:
            warn_unless(
                TRY(administration.drain_node(node, cancel)), context,
                fmt::format("node {} is still the leader of at least one Raft group", node));
            return {};
        case Verb::kResume:
            return administration.resume_node(node, cancel);
        case Verb::kQuarantine:
            return administration.quarantine_node(node, cancel);
        case Verb::kEndQuarantine:
            return administration.end_quarantine(node, cancel);
        case Verb::kRemove:
            return remove_member(node, cluster, administration, context);
        case Verb::kSetLabels:
        case Verb::kResetLabels:
            return administration.label_node(node, TRY(label_changes(statement)), cancel);
        case Verb::kLead:
            return lead(statement, node, administration, context);
        case Verb::kMoveReplica:
            return move_rows(TRY(shard_of(statement, context)), node,
                             static_cast<RaftNode>(statement.to_node), context);
        case Verb::kSetReplication:
            return replicate(statement.mode, cluster, administration, context);
        case Verb::kUpgrade:
            return administration.upgrade(cancel);
    }
    UNREACHABLE();
}

}  // namespace

Result<std::string> execute_administration(const ast::AdministrationStatement& statement,
                                           StatementContext& context) {
    const std::string_view tag = tag_of(statement.verb);
    ClusterNode* cluster = TRY(cluster_to_administer(tag, context));
    TRY(administer(statement, *cluster, context));
    return std::string(tag);
}

}  // namespace aerolith
