#include "ddl/sharding/replica_placement.h"

#include <charconv>

#include "ddl/alter_table/table_alteration.h"
#include "ddl/sharding/sharding.h"
#include "ddl/tables/expiry_options.h"
#include "ddl/tables/incremental_options.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/time_partitioning.h"
#include "executor/rows/table_format.h"
#include "txn/byzantine/fault_tolerance.h"
#include "txn/node/cluster_node.h"
#include "txn/placement/committed_rules.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

constexpr std::string_view kReplicasName = "replicas", kPlacementName = "placement";
constexpr std::uint16_t kMaxReplicas = 64;
static_assert(RelationDescriptor::kAllReplicas == ReplicaPolicy::kAll);

Result<std::uint16_t> replica_count(const std::string& text) {
    if (text == "all") return RelationDescriptor::kAllReplicas;
    return static_cast<std::uint16_t>(TRY(bigint_option(kReplicasName, text, 0, kMaxReplicas)));
}

/// Applies the options `replicas` and `placement`, if present.
Status read_places(ast::List<ast::Option> options, RelationDescriptor& table) {
    for (const ast::Option& option : options) {
        if (!option.name_space.empty()) continue;
        if (option.name == kReplicasName) table.replicas = TRY(replica_count(option_text(option)));
        if (option.name == kPlacementName)
            table.placement = to_string(TRY(parse_labels(option_text(option))));
    }
    return {};
}

void warn_of_few_copies(const RelationDescriptor& table, std::size_t copies,
                        StatementContext& context) {
    ClusterNode* cluster = context.storage().cluster();
    if (copies == 0 || tolerates_byzantine_node(copies) || !cluster ||
        cluster->replica().replication() != ReplicationMode::kByzantine)
        return;
    context.notice(
        Severity::kWarning,
        "table \"{}\" cannot tolerate a Byzantine node: at least four replicas are required",
        table.name);
}

}  // namespace

Status check_nodes(const RelationDescriptor& table, StatementContext& context) {
    warn_of_few_copies(table, table.replicas, context);
    if (!context.storage().cluster() && table.replicas > 1 &&
        table.replicas != RelationDescriptor::kAllReplicas)
        context.notice(Severity::kWarning,
                       "table \"{}\" has one replica, not {}, until this standalone server becomes "
                       "part of a cluster",
                       table.name, table.replicas);
    if (table.placement.empty()) return {};
    if (table.replicas == RelationDescriptor::kAllReplicas)
        return Error(SqlState::kInvalidParameterValue,
                     "cannot combine replicas = 'all' with a placement")
            .hint("Without the option \"replicas\", all nodes of the placement store the table.");
    const NodeLabels wanted = TRY(parse_labels(table.placement));
    const std::size_t needed = std::max<std::size_t>(table.replicas, 1);
    std::size_t found = 0;
    if (ClusterNode* cluster = context.storage().cluster()) {
        for (const auto& [node, labels] : TRY(cluster->membership().labels()))
            found += has_labels(labels, wanted);
    }
    if (table.replicas == 0) warn_of_few_copies(table, found, context);
    if (found >= needed) return {};
    return error(SqlState::kObjectNotInPrerequisiteState, "too few nodes have the labels \"{}\"",
                 table.placement)
        .detail(fmt::format("Nodes required by the table: {}. Nodes with these labels: {}.", needed,
                            found))
        .hint(
            "Use ALTER NODE ... SET (...) to label nodes. The view aerolith.nodes shows their "
            "labels.");
}

Status choose_replica_placement(ast::List<ast::Option> options, RelationDescriptor& table,
                                StatementContext& context) {
    if (!table.temporary) {
        EvalContext& eval = context.eval();
        table.replicas = TRY(replica_count(TRY(eval.setting("aerolith.default_replicas", true))));
        TRY(read_places(options, table));  // a reference table has no default placement
        const std::string labels = TRY(eval.setting("aerolith.default_placement", true));
        const bool is_reference = table.replicas == RelationDescriptor::kAllReplicas;
        table.placement = is_reference ? "" : to_string(TRY(parse_labels(labels)));
    }
    TRY(read_places(options, table));
    if (table.temporary && may_be_remote(table))
        return Error(SqlState::kInvalidTableDefinition,
                     "cannot set replicas or placement for a temporary table");
    return check_nodes(table, context);
}

static Status send_table_placement(const RelationDescriptor& table, StatementContext& context,
                                   bool changed, bool is_transactional) {
    ClusterNode* cluster = context.storage().cluster();
    // Commit groups need a rule for every table, to keep its indexes with it.
    if (!table.has_rows() || table.temporary) return {};
    if (!cluster && !changed && !may_be_remote(table)) return {};
    std::vector<KeySpan> spans;
    for (const IndexId storage : table.storages())
        spans.push_back(KeySpan::of_prefix(index_prefix(storage)));
    PlacementChange order;
    order.kind = PlacementChange::Kind::kAssign;
    order.index = colocation_root(table, context.catalog());
    order.replicas = table.replicas;
    order.labels = table.placement;
    for (const KeySpan& span : spans) order.spans.push_back({span.start, span.end});
    order.is_transactional = is_transactional;
    for (const IndexDescriptor& index : table.indexes)
        if (table.is_colocated(index)) order.colocated.insert(index.storage);
    if (is_transactional && (changed || may_be_remote(table)))
        for (const PlacementChange::Span& span : order.spans)
            TRY(write_index_rule(context.transaction(), load_big<IndexId>(span.start.data()),
                                 order.rule_of(span)));
    if (!cluster) return store_standalone_rules(context.storage().transactions(), order);
    return cluster->transactions().change_placement(order, context.cancel_token());
}

Status place_table_replicas(const RelationDescriptor& table, StatementContext& context,
                            bool changed) {
    return send_table_placement(table, context, changed, true);
}

Status place_copied_table(const RelationDescriptor& table, StatementContext& context) {
    return send_table_placement(table, context, false, false);
}

Status move_rows(const Shard& shard, std::uint64_t from, std::uint64_t to,
                 StatementContext& context) {
    ClusterNode& cluster = *context.storage().cluster();
    TRY(cluster.membership().check_known(from));
    TRY(cluster.membership().check_known(to));
    const KeySpan span = rows_of(shard);
    PlacementChange order;
    order.kind = PlacementChange::Kind::kMove;
    order.spans = {{span.start, span.end}};
    order.node = from;
    order.to = to;
    return cluster.transactions().change_placement(order, context.cancel_token());
}

/// Implements SET (...) and RESET (...). The sharding options cannot be changed.
Status TableAlteration::set_options(const ast::AlterTableCommand& command) {
    const bool resets = command.kind == ast::AlterTableKind::kResetOptions;
    if (resets) TRY(check_reset(command.options));
    std::vector<ast::Option> parameters;
    for (const ast::Option& option : command.options) {
        if (option.name == "sharding" || option.name == "shards" || option.name == "hash_columns" ||
            option.name == "colocated_with")
            return not_supported(fmt::format("changing the option \"{}\"", option.name),
                                 command.location);
        if (option.name != kReplicasName && option.name != kPlacementName)
            parameters.push_back(option);
    }
    RelationDescriptor changed = *table_;
    for (const ast::Option& option : parameters) {
        std::erase_if(changed.options, [&](const std::string& kept) {
            return kept.starts_with(stored_option_key(option));
        });
    }
    if (!resets)
        std::ranges::move(TRY(table_storage({parameters}, context_)),
                          std::back_inserter(changed.options));
    TRY(change_expiry(parameters, resets, changed, context_));
    TRY(change_incremental_options(parameters, changed, context_));
    TRY(check_time_options(changed));
    if (changed.storages() != table_->storages()) TRY(place_table_replicas(changed, context_));
    if (parameters.size() == command.options.size()) return save(changed);
    if (table_->temporary)
        return Error(SqlState::kWrongObjectType,
                     "cannot set replicas or placement for a temporary table");
    if (resets) {
        for (const ast::Option& option : command.options) {
            if (option.name == kReplicasName) changed.replicas = 0;
            if (option.name == kPlacementName) changed.placement.clear();
        }
    } else {
        TRY(read_places(command.options, changed));
    }
    TRY(check_nodes(changed, context_));
    TRY(save(changed));
    return place_table_replicas(*table_, context_, true);
}

}  // namespace aerolith
