#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Stores proof that a node is Byzantine (signing/evidence.h), after which all nodes reject its messages.
/// Body: node(u64) evidence(u32 size, bytes).
struct SetEvidence {
    static constexpr CommandKind kId = CommandKind::kSetEvidence;

    std::uint64_t node = 0;
    std::string_view evidence;

    void fields(auto& archive) { archive(node, evidence); }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::evidence(node), evidence);
        return {};
    }
};

}  // namespace aerolith
