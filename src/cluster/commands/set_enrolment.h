#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Replaces the CA's key and the join tokens. Byzantine mode has no rule for this entry, and so rejects it.
/// Body: record(u32 size, the fields of an EnrolmentRecord).
struct SetEnrolment {
    static constexpr CommandKind kId = CommandKind::kSetEnrolment;

    std::string_view record;

    void fields(auto& archive) { archive(record); }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::kEnrolment, record);
        return {};
    }
};

}  // namespace aerolith
