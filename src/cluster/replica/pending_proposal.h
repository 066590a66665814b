#pragma once

#include <memory>
#include <optional>

#include "cluster/replica/replica.h"
#include "runtime/wait.h"

namespace aerolith {

/// A proposed log entry whose proposer may stop waiting. That does not withdraw the entry: it can
/// still be applied after this object is destroyed. Not thread-safe.
class PendingProposal {
  public:
    /// Proposes the entry. Ignores `options.index`; call index() for the entry's log index.
    PendingProposal(Replica& replica, std::string entry, ProposeOptions options = {});

    /// Waits for the outcome. Returns `nullopt` if it is still unknown two seconds after `cancel` was cancelled, when
    /// the replica has lacked a quorum for five seconds, or when the polled callback `go_on` returns false. The two
    /// seconds keep a cancellation from hiding an outcome that is about to arrive.
    std::optional<Status> await(CancelToken& cancel, const std::function<bool()>& go_on = {});
    /// Like await(), but if the outcome is unknown, fails with the cancellation error if `cancel` has fired, and
    /// otherwise with 08006.
    Status await_or_fail(CancelToken& cancel, const std::function<bool()>& go_on = {});

    bool is_decided() const;
    /// Calls `then` with the outcome: at once if it is known, or else on a thread of the log.
    /// REQUIRES: called at most once.
    void when_decided(Replica::OnApplied then);
    /// Returns the entry's log index. REQUIRES: the entry has been applied.
    std::uint64_t index() const;

  private:
    struct State;

    Replica& replica_;
    std::shared_ptr<State> state_;
};

}  // namespace aerolith
