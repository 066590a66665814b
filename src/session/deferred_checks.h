#pragma once

#include <functional>
#include <map>
#include <optional>

#include "executor/foreign_keys/foreign_keys.h"

namespace aerolith {

/// The deferred events of a transaction (foreign key checks, uniqueness checks and constraint triggers) and its SET
/// CONSTRAINTS modes. An event is "settled" once it has been processed. Rolling back to a savepoint discards the events
/// added since, and makes the events settled since pending again.
class DeferredChecks {
  public:
    /// The modes chosen by SET CONSTRAINTS. True means DEFERRED.
    struct Modes {
        std::map<Oid, bool> deferred;  // by constraint OID
        std::optional<bool> all;
    };
    /// The state at a savepoint. See mark() and roll_back_to().
    struct Mark {
        std::size_t events = 0, settled = 0;
        Modes modes;
    };

    /// Events that do not fit in memory spill to `temp`, which must outlive this object.
    explicit DeferredChecks(TempSpace& temp) : temp_(temp) {}

    /// Returns whether `constraint` is deferred now. If no SET CONSTRAINTS covers it, returns `initially`, which is
    /// true for INITIALLY DEFERRED.
    bool is_deferred(Oid constraint, bool initially) const;
    Modes& modes() { return modes_; }

    using Visitor = std::function<Status(std::size_t position, const DeferredEvent&)>;

    bool empty() const { return events_.empty(); }
    Status add(DeferredEvent event);
    Status add(EventQueue events);
    /// Processes, by calling `settle` in order, each pending event that `is_due` accepts, including events that
    /// `settle` itself adds. Stops at the first error.
    Status settle_due(const std::function<bool(const DeferredEvent&)>& is_due,
                      const Visitor& settle);
    /// Returns true if an event that has not been processed yet satisfies `matches`, or if the spilled events cannot be
    /// read.
    bool has_unsettled(const std::function<bool(const DeferredEvent&)>& matches) const;
    /// Calls `visit` with each event that has not been processed yet and its position. Stops at the first error.
    Status for_each_unsettled(const Visitor& visit) const;
    /// Discards the events that have been processed. Does nothing when called from within settle_due().
    /// REQUIRES: roll_back_to() will not be called with any existing mark.
    Status discard_settled();

    Mark mark() const { return {events_.size(), settled_count_, modes_}; }
    void roll_back_to(const Mark& mark);
    void clear();

  private:
    /// A range of positions in `events_` whose events were processed one after the other.
    struct SettledRun {
        std::size_t first, count;
    };
    void mark_settled(std::size_t position);

    TempSpace& temp_;
    EventQueue events_;
    // Whether each event has been processed, by position. May be shorter than events_.
    std::vector<bool> is_settled_;
    std::vector<SettledRun> settled_;  // in the order of processing
    std::size_t settled_count_ = 0;
    Modes modes_;
    int settling_ = 0;  // nesting depth of settle_due()
};

}  // namespace aerolith
