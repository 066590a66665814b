#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Sets the cluster version; see cluster_version.h. Body: version(u32).
struct SetVersion {
    static constexpr CommandKind kId = CommandKind::kSetVersion;

    std::uint32_t version = 0;

    /// Returns whether this binary is too old for the version.
    bool is_too_new() const;
    void fields(auto& archive) { archive(version); }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::kVersion, encode_fields(version));
        return {};
    }
};

}  // namespace aerolith
