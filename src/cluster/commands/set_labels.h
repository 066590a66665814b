#pragma once

#include "cluster/commands/command.h"
#include "cluster/membership/node_labels.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Replaces the labels of a node. Body: node(u64) labels(u32 size, text form; see node_labels.h).
struct SetLabels {
    static constexpr CommandKind kId = CommandKind::kSetLabels;

    std::uint64_t node = 0;
    std::string_view labels;

    /// Returns whether read_labels() can parse the labels.
    bool valid() const { return parse_labels(labels).ok(); }
    void fields(auto& archive) { archive(node, labels); }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::labels(node), labels);
        return {};
    }
};

}  // namespace aerolith
