#pragma once

#include "cluster/commands/group_commit.h"

namespace aerolith {

/// Commits a large transaction in the system group. Its staged parts take effect with the inner entry, at its timestamp.
///   body = staged inner
/// `inner` is the log entry of a WriteTransaction.
struct CommitParts {
    static constexpr CommandKind kId = CommandKind::kCommitParts;

    LoggedParts staged;
    std::string_view inner;

    void fields(auto& archive) { archive(staged, inner); }
    Status apply(ApplyContext& context) const;
};

}  // namespace aerolith
