#pragma once

#include <functional>
#include <string>

#include "common/result.h"
#include "storage/timestamp.h"

namespace aerolith {

class OriginRegistry;
struct PartName;

struct ProposeOptions {
    /// false: may be applied and acknowledged before it is durable.
    bool sync = true;
    /// Of the lead it was made in: refused in any other. 0: the present one.
    std::uint64_t term = 0;
    /// Takes the entry's place in the log, before on_applied runs.
    std::uint64_t* index = nullptr;
    /// The other members need not hear at once that it is committed: the next entry may say so.
    bool quiet = false;
    /// The caller goes on with Replica::lend_thread(): no other thread need be woken.
    bool lends_thread = false;
};

/// One group's replicated log as its users see it: an entry goes in, and comes back applied.
class Replica {
  public:
    using OnApplied = std::function<void(const Status&)>;

    virtual ~Replica() = default;
    /// Entries are applied in the order of the calls. `on_applied` runs once the entry's effects
    /// are visible, or with the error that kept it out of the log; 08006 when that is not known
    /// (leadership was lost). It runs on a thread of the log and must be short.
    virtual void propose(std::string entry, ProposeOptions options, OnApplied on_applied) = 0;
    /// Does the log's work on the calling thread, where that is quicker than to hand it over; it is a
    /// thread of the log meanwhile, and waits for the disk. REQUIRES: the caller holds no mutex.
    virtual void lend_thread() {}
    /// Every commit at or below it has been applied.
    virtual Timestamp visible() const = 0;
    /// Calls back when visible() has reached the timestamp: at once, or on a thread of the log.
    virtual void when_visible(Timestamp timestamp, std::function<void()> then) = 0;
    /// Returns whether this replica is still writing table files for the transaction with that first part.
    virtual bool is_preparing(const PartName& /*first*/) { return false; }
    /// Hears of every entry that names its origin (OriginatedCommand) once it is visible here.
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
