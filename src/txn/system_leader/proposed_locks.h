#pragma once

#include <memory>
#include <vector>

#include "cluster/commands/lock_condition.h"
#include "common/result.h"

namespace aerolith {

class MvccStore;

/// Keeps the system group's leader from logging a commit that fails with CommitVerdict::kLockConflict, for which the
/// replicas would convict the leader. It checks the named locks against the traces and against the commits that are not
/// applied yet, and so depends on neither the lock table nor the gateways. Thread-safe.
class ProposedLocks {
  public:
    ProposedLocks();

    /// Registers the locks of a commit for as long as the result lives, which must be until its entry is applied or lost.
    /// Returns nullptr if the leader must not log the commit.
    Result<std::shared_ptr<void>> admit(MvccStore& store, const std::vector<LockCondition>& locks);

  private:
    struct State;
    std::shared_ptr<State> state_;
};

}  // namespace aerolith
