#pragma once

#include <map>
#include <string>
#include <string_view>

#include "cluster/raft/raft_types.h"
#include "common/result.h"

namespace aerolith {

class MvccStore;

/// Name-value labels that operators assign to a node, such as its location. The text form is "region=eu,zone=a". An
/// empty value means that the node does not have the label.
using NodeLabels = std::map<std::string, std::string, std::less<>>;

/// The labels across which replicas are spread: first regions, then zones.
inline constexpr std::string_view kRegionLabel = "region", kZoneLabel = "zone";
/// The label of a new node that takes the place of the member with that number; see docs/operations/governance.md.
inline constexpr std::string_view kReplacesLabel = "replaces";

/// Adds a label. Fails with 22023 if the name or value is too long or has invalid characters, or if the name is already
/// present.
Status add_label(NodeLabels& labels, std::string_view name, std::string_view value);
/// Parses the text form. Fails with 22023 if it is malformed.
Result<NodeLabels> parse_labels(std::string_view text);
std::string to_string(const NodeLabels& labels);

/// Returns the value of a label, or an empty string if there is no such label.
std::string_view label_of(const NodeLabels& labels, std::string_view name);
/// Returns the number in kReplacesLabel of labels in text form, or 0 if there is none.
RaftNode replaced_node(std::string_view labels);
/// Returns `labels` with `changes` applied. A change with an empty value removes the label.
NodeLabels changed(NodeLabels labels, const NodeLabels& changes);
/// Returns whether `labels` contains every label of `wanted` with the same value.
bool has_labels(const NodeLabels& labels, const NodeLabels& wanted);

/// Labels by node.
using LabelsOfNodes = std::map<RaftNode, NodeLabels>;

/// Reads the applied labels from the store. Nodes without labels are omitted.
Result<LabelsOfNodes> read_labels(MvccStore& store);

}  // namespace aerolith
