#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// Measures in byzantine mode for how long a leader that sends heartbeats has made no progress with the log or with
/// this node's requests. These are the request timers of PBFT (Castro and Liskov 1999); see
/// docs/internals/byzantine-liveness.md. Times are monotonic nanoseconds. Thread-safe.
class LeaderWatch {
  public:
    /// Stands for an outstanding request for as long as the pointer exists. May outlive the watch.
    using Request = std::shared_ptr<const void>;

    /// The state of the replica at the end of a turn.
    struct Observation {
        RaftTerm term = 0;
        /// Another node leads, and this replica is not itself the cause of a delay. Time counts only then.
        bool is_leader_answerable = false;
        bool is_in_contact = false;    ///< a quorum has recently responded to this replica
        bool has_large_entry = false;  ///< the leader may be applying a large transaction
        RaftIndex applied = 0;
        RaftIndex last_index = 0;
        RaftIndex confirmed_elsewhere = 0;  ///< at f + 1 voters
        bool has_applied_term = true;       ///< an entry of `term` is applied
    };
    enum class Lateness : std::uint8_t {
        kNone,
        kLate,  ///< half of a bound has passed; the rest passes only with Observation::is_in_contact
        kOverdue
    };
    struct Verdict {
        Lateness log = Lateness::kNone;
        Lateness requests = Lateness::kNone;
    };

    /// `wake` is called, without a lock, when is_waiting() becomes true.
    LeaderWatch(RaftMillis election_timeout, std::function<void()> wake)
        : timeout_(nanos(election_timeout)), wake_(std::move(wake)) {}

    /// Starts the timer of a request that a leader must complete within `bound`. It restarts in each term.
    Request begin_request(std::int64_t bound, std::int64_t now);
    /// Records a failed request. Failures of one `kind` are overdue when they have continued for `bound`, and there
    /// have been at least kMinFailures of them, without a success in between.
    void note_failure(std::uint8_t kind, std::int64_t bound, std::int64_t now);
    void note_success(std::uint8_t kind);

    /// Advances the timers. Call at least once per election timeout while is_waiting().
    Verdict poll(const Observation& seen, std::int64_t now);
    /// Returns whether a request is outstanding or has failed recently.
    bool is_waiting(std::int64_t now) const;

  private:
    struct Timer {
        std::int64_t bound = 0;
        std::int64_t updated_at = 0;
        std::int64_t waited = 0;
    };
    struct Failures {
        Timer timer;                 // updated at each failure
        std::int64_t uncounted = 0;  // since the last poll()
    };

    static constexpr std::int64_t kLogTimeouts = 10;  // the bound for the log, in election timeouts
    static constexpr std::int64_t kMinFailures = 16;
    /// Time passes this much more slowly during a large transaction, or while this replica catches up.
    static constexpr std::int64_t kSlowdown = 16;
    /// The bounds halve again after this many election timeouts without a complaint.
    static constexpr std::int64_t kRecoveryTimeouts = 150;
    static constexpr int kMaxDepositions = 7;

    // All of these require mutex_.
    bool has_timers(std::int64_t now) const;
    void begin_term(RaftTerm term, std::int64_t now);
    /// Returns the factor for all bounds. It doubles with each deposition that has not ended the complaints.
    std::int64_t factor() const { return std::int64_t{1} << std::max(depositions_ - 1, 0); }
    Lateness advance(Timer& timer, std::int64_t elapsed, const Observation& seen, std::int64_t now);
    Lateness poll_log(const Observation& seen, std::int64_t now);
    Lateness poll_requests(const Observation& seen, std::int64_t now);

    const std::int64_t timeout_;
    const std::function<void()> wake_;
    mutable std::mutex mutex_;
    std::vector<std::pair<std::weak_ptr<const void>, Timer>> requests_;
    std::map<std::uint8_t, Failures> failures_;
    Timer log_{kLogTimeouts * timeout_};
    Observation last_;
    std::int64_t term_began_at_ = 0;
    std::int64_t catches_up_until_ = 0;
    std::int64_t overdue_at_ = 0;
    bool was_overdue_ = false;  // in this term
    int depositions_ = 0;
};

}  // namespace aerolith
