#pragma once

#include <map>
#include <string>

// The layers that implement CommitAuthority get its interface and the formats of the writes from here.
#include "cluster/commands/write_transaction.h"
#include "cluster/membership/node_labels.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/commit_authority.h"
#include "cluster/state/group_decisions.h"

namespace aerolith {

/// The label `organization` of each node that has one. If no node has one, the cluster has no organizations.
using NodeOrganizations = std::map<RaftNode, std::string>;

/// Returns the organizations as this node has applied them.
inline Result<NodeOrganizations> read_node_organizations(MvccStore& store) {
    NodeOrganizations organizations;
    for (const auto& [node, labels] : TRY(read_labels(store)))
        if (const std::string_view name = label_of(labels, "organization"); !name.empty())
            organizations.emplace(node, name);
    return organizations;
}

/// Returns an empty string for a node without an organization.
inline std::string organization_of_node(RaftNode node, const NodeOrganizations& organizations) {
    const auto found = organizations.find(node);
    return found == organizations.end() ? std::string() : found->second;
}

}  // namespace aerolith
