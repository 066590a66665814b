#pragma once

#include <atomic>
#include <cstdint>

namespace aerolith {

/// Tracks whether a thread owns an executor's event loop. The thread releases the loop while its fiber computes, and
/// another thread may then take over. Only the owner may access the loop's state. Thread-safe.
class LoopOwnership {
  public:
    /// Releases the loop, allowing a takeover.
    void leave() { change(kSitting, kAway); }
    /// Reclaims the loop. Returns false if another thread has taken it over.
    bool return_to() { return change(kAway, kSitting) || state_.load() == kSitting; }
    /// Takes the loop over from its owner on behalf of another thread. Returns false unless the owner has released it
    /// with leave().
    bool take() { return change(kAway, kTaken); }

    bool is_away() const { return state_.load(std::memory_order_relaxed) == kAway; }
    bool is_taken() const { return state_.load(std::memory_order_relaxed) == kTaken; }

  private:
    enum State : std::uint8_t { kSitting, kAway, kTaken };

    bool change(State from, State to) {
        return state_.compare_exchange_strong(from, to, std::memory_order_acq_rel);
    }

    std::atomic<State> state_{kSitting};
};

}  // namespace aerolith
