#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Sets the cluster version; see cluster_version.h. Body: version(u32).
struct SetVersion {
    static constexpr CommandKind kId = CommandKind::kSetVersion;

    std::uint32_t version = 0;

    void encode(ByteWriter& writer) const { writer.put(version); }
    static Result<SetVersion> decode(ByteReader& reader) {
        return SetVersion{TRY(reader.get<std::uint32_t>())};
    }
    Status apply(ApplyContext& context) const {
        std::string value;
        append_little(value, version);
        context.put_state(state_names::kVersion, value);
        return {};
    }
};

}  // namespace aerolith
