#pragma once

#include <memory>

#include "cluster/replica/pending_proposal.h"

namespace aerolith {

class LockOwner;
class LockTable;

/// Holds the locks of commits whose sessions have stopped waiting, until the log decides them.
/// Without that, another transaction could lock a row and read the version that such a commit is
/// about to replace. Thread-safe.
class UndecidedCommits {
  public:
    /// `table` must outlive this object.
    explicit UndecidedCommits(LockTable& table);
    /// Releases all adopted locks. No `finish` callback of adopt() is called afterwards.
    ~UndecidedCommits();
    UndecidedCommits(const UndecidedCommits&) = delete;

    /// Copies the transaction locks of `owner`, which may then release its own. When `proposal` is decided, calls
    /// `finish` with the outcome and releases the copy.
    void adopt(PendingProposal& proposal, LockOwner& owner, Replica::OnApplied finish);

  private:
    /// The adopted locks. Shared with the callbacks of proposals, which can outlive a leader's term.
    struct State;
    std::shared_ptr<State> state_;
};

}  // namespace aerolith
