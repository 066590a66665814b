#pragma once

#include <atomic>

#include "txn/leader/messages.h"

namespace aerolith {

/// Activates commit groups, and raises their minimum number to `count`. Can be repeated.
struct ActivateGroupsRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kActivateGroups;
    RequestHead head;
    std::uint32_t count = 0;
    void fields(auto& archive) { archive(head, count); }
};

/// The reply to a commit with CommitRequest::bypasses_groups after the activation. The transaction keeps its locks, and
/// the gateway repeats the commit in the groups.
inline Error commit_needs_groups() {
    return Error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot commit in the system group alone: commit groups are active");
}

/// Keeps commits that bypass the commit groups from following their activation in the system group's log. Thread-safe.
class ActivationGate {
  public:
    /// Admits a commit, unless the gate is closed. After a result of true, call leave() once the commit is proposed.
    bool enter() {
        if (is_closed_) return false;
        ++admitted_;
        if (!is_closed_) return true;
        leave();
        return false;
    }
    void leave() { --admitted_; }
    /// Closes the gate for the rest of the term.
    void close() { is_closed_ = true; }
    bool is_closed() const { return is_closed_; }
    /// Returns whether all admitted commits have left.
    bool is_empty() const { return admitted_ == 0; }

  private:
    std::atomic<bool> is_closed_{false};
    std::atomic<std::size_t> admitted_{0};
};

}  // namespace aerolith
