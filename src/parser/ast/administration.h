#pragma once

#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

enum class AdministrationVerb : std::uint8_t {
    // ALTER NODE
    kDrain,
    kResume,
    kQuarantine,
    kEndQuarantine,
    kRemove,
    kSetLabels,
    kResetLabels,
    // ALTER SHARD
    kLead,  ///< Transfers the shard's leadership to `node`.
    kMoveReplica,  ///< Moves the shard's replica from `node` to `to_node`.
    // ALTER CLUSTER
    kSetReplication,
    kUpgrade,  ///< Raises the cluster version to the newest one.
};

/// ALTER NODE, ALTER SHARD and ALTER CLUSTER.
struct AdministrationStatement : StatementOf<StatementKind::kAdministration> {
    AdministrationVerb verb = AdministrationVerb::kDrain;
    std::int64_t node = 0;
    std::int64_t shard = 0;
    std::int64_t to_node = 0;  ///< Destination node for kMoveReplica.
    List<Option> labels;  ///< The node labels for kSetLabels and kResetLabels.
    std::string_view mode;  ///< Replication mode for kSetReplication.
    /// Location of the node or shard number, or of `mode`, for error reports.
    int target_location = -1;
};

}  // namespace aerolith::ast
