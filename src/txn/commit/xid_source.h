#pragma once

#include <cstdint>
#include <vector>

#include "common/result.h"
#include "storage/timestamp.h"

namespace aerolith {

class LockOwner;

/// A transaction ID as pg_current_xact_id() returns it. Only a transaction that requests one has one.
using Xid = std::uint64_t;

/// The interface through which sessions get transaction IDs and their states. It is implemented by an XidRegistry in
/// single-node mode, and by requests to the leader's XidRegistry in a cluster. Thread-safe.
class XidSource {
  public:
    enum class State : std::uint8_t { kUnknown, kRunning, kCommitted, kAborted };
    /// All IDs below `xmax` have ended, except for those in `running` and the caller's own.
    struct IdSnapshot {
        Xid xmin = 0, xmax = 0;
        std::vector<Xid> running;  ///< ascending
        void fields(auto& archive) { archive(xmin, xmax, running); }
    };

    virtual ~XidSource() = default;

    /// Allocates an ID for the transaction of `owner`. The caller must later call release().
    virtual Result<Xid> allocate(const LockOwner& owner) = 0;
    /// Makes the next commit of `owner` commit or abort the ID `prepared`. The caller must later call release().
    virtual void adopt(const LockOwner& owner, Xid prepared, bool commits) = 0;
    /// Reports that the transaction of `owner` has ended. If it has proposed a commit, the log decides the outcome.
    virtual void release(const LockOwner& owner, bool committed) = 0;

    /// Returns the IDs whose writes the snapshot `at` of `owner` does not see. A transaction that logs nothing has no
    /// timestamp of its own, and counts as running if it ended after `wall_micros`. Fails with 72000 if the records for
    /// `at` were discarded.
    virtual Result<IdSnapshot> snapshot(const LockOwner& owner, Timestamp at,
                                        std::int64_t wall_micros) = 0;
    /// Returns kUnknown for an ended ID that is too old, or precedes a restart or failover. Fails with 22023 if `id` is
    /// not yet allocated.
    virtual Result<State> state(Xid id) = 0;
};

}  // namespace aerolith
