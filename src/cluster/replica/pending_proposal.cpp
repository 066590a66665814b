#include "cluster/replica/pending_proposal.h"

#include <mutex>

#include "runtime/timeout_scale.h"

namespace aerolith {

struct PendingProposal::State {
    Event decided;
    Status outcome;  ///< valid once `decided` is set
    std::uint64_t index = 0;
    std::mutex mutex;
    bool has_outcome = false;  ///< under mutex
    Replica::OnApplied then;   ///< under mutex
};

PendingProposal::PendingProposal(Replica& replica, std::string entry, ProposeOptions options)
    : replica_(replica), state_(std::make_shared<State>()) {
    options.index = &state_->index;
    replica.propose(std::move(entry), options, [state = state_](const Status& outcome) {
        std::unique_lock lock(state->mutex);
        DEBUG_ASSERT(!state->has_outcome);
        if (!outcome.ok()) state->outcome = outcome.error().clone();
        state->has_outcome = true;
        const Replica::OnApplied then = std::exchange(state->then, nullptr);
        lock.unlock();
        state->decided.set();
        if (then) then(outcome);
    });
}

std::optional<Status> PendingProposal::await(CancelToken& cancel,
                                             const std::function<bool()>& go_on) {
    constexpr std::chrono::milliseconds kPollInterval{100};
    constexpr std::chrono::seconds kCancelDelay{2}, kQuorumTimeout{5};
    // The commits of a single node need no timer.
    const bool polls = go_on || replica_.needs_quorum();
    Deadline cancel_deadline, quorum_deadline;
    for (;;) {
        const WaitResult result =
            wait(state_->decided, polls ? Deadline::after(kPollInterval) : cancel_deadline,
                 cancel_deadline.is_never() ? &cancel : nullptr);
        if (result == WaitResult::kReady)
            return state_->outcome.ok() ? Status() : Status(state_->outcome.error().clone());
        if (result == WaitResult::kCancelled) {
            cancel_deadline = Deadline::after(kCancelDelay * failure_timeout_scale);
            continue;
        }
        if (replica_.has_quorum())
            quorum_deadline = Deadline::never();
        else if (quorum_deadline.is_never())
            quorum_deadline = Deadline::after(kQuorumTimeout * failure_timeout_scale);
        if (cancel_deadline.passed() || quorum_deadline.passed() || (go_on && !go_on()))
            return std::nullopt;
    }
}

Status PendingProposal::await_or_fail(CancelToken& cancel, const std::function<bool()>& go_on) {
    if (std::optional<Status> outcome = await(cancel, go_on)) return std::move(*outcome);
    TRY(cancel.check());
    return Error(SqlState::kConnectionFailure,
                 "the leader lost its quorum before the outcome of a log entry was known");
}

bool PendingProposal::is_decided() const {
    return state_->decided.is_set();
}

void PendingProposal::when_decided(Replica::OnApplied then) {
    {
        const std::lock_guard lock(state_->mutex);
        if (!state_->has_outcome) {
            DEBUG_ASSERT(!state_->then);
            state_->then = std::move(then);
            return;
        }
    }
    then(state_->outcome);
}

std::uint64_t PendingProposal::index() const {
    DEBUG_ASSERT(is_decided() && state_->outcome.ok());
    return state_->index;
}

}  // namespace aerolith
