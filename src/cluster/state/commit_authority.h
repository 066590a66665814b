#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "storage/timestamp.h"

namespace aerolith {

/// A CheckedCommit whose signature and conditions hold.
struct SignedCommit {
    using Visitor = std::function<Status(std::string_view writes)>;

    std::uint64_t node = 0;  ///< the gateway
    std::uint32_t role = 0;  ///< see CommitAuthor
    Timestamp at;
    std::string_view dropped_indexes;  ///< as in a WriteTransaction
    /// Passes all writes to the system group, in runs that are encoded as in a WriteTransaction.
    std::function<Status(const Visitor&)> for_all_writes;
};

/// Decides which writes a gateway may make in byzantine mode; see docs/internals/byzantine-authority.md. The layer that
/// knows the catalog implements it. Each StateMachine has its own object, and does not call it concurrently.
class CommitAuthority {
  public:
    virtual ~CommitAuthority() = default;

    /// Returns a sentence that explains why the gateway may not make the commit, or an empty string if it may. An error
    /// means that the store has failed. The result must depend only on the replicated state, and on the newest versions
    /// of the rows for which CommitChecker::needs_own_batch() holds. The store has those as of the previous entry.
    virtual Result<std::string> find_violation(const SignedCommit& commit) = 0;
    /// Reports that these catalog rows have changed, or any if `keys` is null.
    virtual void invalidate(const std::vector<std::string>* keys) = 0;
};

}  // namespace aerolith
