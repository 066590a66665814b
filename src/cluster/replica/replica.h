#pragma once

#include <functional>
#include <string>

#include "common/result.h"
#include "storage/timestamp.h"

namespace aerolith {

class OriginRegistry;

struct ProposeOptions {
    /// If false, the entry may be applied and acknowledged before it is durable.
    bool sync = true;
    /// The proposal fails unless this node is the leader in this term. 0 means the current term.
    std::uint64_t term = 0;
    /// If not null, receives the entry's log index before `on_applied` runs.
    std::uint64_t* index = nullptr;
    /// If true, followers may learn of the commit later, together with the next entry.
    bool quiet = false;
    /// The caller will call Replica::lend_thread() next, so no log thread needs to be woken.
    bool lends_thread = false;
};

/// The interface to one group's replicated log: callers propose entries and are notified when they are applied.
class Replica {
  public:
    using OnApplied = std::function<void(const Status&)>;

    virtual ~Replica() = default;
    /// Proposes an entry. Entries are applied in call order. `on_applied` runs once the entry's effects are visible, or
    /// with the error that kept it out of the log, or with 08006 if the outcome is unknown. It runs on a log thread and
    /// must return quickly.
    virtual void propose(std::string entry, ProposeOptions options, OnApplied on_applied) = 0;
    /// Writes and applies pending entries on the calling thread, if that is faster than waking a log thread. The caller
    /// acts as a log thread meanwhile and blocks on the disk. REQUIRES: the caller holds no mutex.
    virtual void lend_thread() {}
    /// Returns a timestamp such that every commit at or below it has been applied.
    virtual Timestamp visible() const = 0;
    /// Calls `then` once visible() has reached `timestamp`: immediately, or later on a log thread.
    virtual void when_visible(Timestamp timestamp, std::function<void()> then) = 0;
    /// Returns whether this replica is still writing table files for the large transaction whose first transaction part
    /// has the StoredPart::name `first`.
    virtual bool is_preparing(const std::string& /*first*/) { return false; }
    /// Sets the registry to notify when an entry with an origin (OriginatedCommand) becomes visible.
    /// REQUIRES: the replica has not been started.
    virtual void set_origins(OriginRegistry* origins) = 0;
    /// Returns whether entries depend on other nodes, so that has_quorum() can be false.
    virtual bool needs_quorum() const { return false; }
    /// Returns whether this node leads and a quorum has followed it in the last few seconds.
    virtual bool has_quorum() const { return true; }
    /// Proposes the entry and waits as PendingProposal::await_or_fail() does, with the token of the
    /// running statement. After a cancellation or 08006 the entry may still be applied.
    Status propose_and_wait(std::string entry, const std::function<bool()>& go_on = {});
};

}  // namespace aerolith
