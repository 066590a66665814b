#pragma once

#include <functional>
#include <map>
#include <optional>

#include "executor/foreign_keys/foreign_keys.h"

namespace aerolith {

/// What waits for the end of a transaction (foreign keys, unique keys, constraint triggers), and what
/// SET CONSTRAINTS has said. All of it goes back with a savepoint: what was noted since is gone, and
/// what was settled since waits again.
class DeferredChecks {
  public:
    struct Modes {
        std::map<Oid, bool> deferred;  // by constraint
        std::optional<bool> all;
    };
    struct Mark {
        std::size_t events = 0, settled = 0;
        Modes modes;
    };

    /// `temp` takes the events that do not fit in memory, and must outlive this object.
    explicit DeferredChecks(TempSpace& temp) : temp_(temp) {}

    bool is_deferred(Oid constraint, bool initially) const;
    Modes& modes() { return modes_; }

    Status add(ForeignKeyEvent event);
    Status add(EventQueue events);
    /// Calls `settle` for those that are due, in their order; also for those that it adds itself.
    Status settle_due(const std::function<bool(const ForeignKeyEvent&)>& is_due,
                      const std::function<Status(const ForeignKeyEvent&)>& settle);
    /// Also returns true if the events cannot be read.
    bool has_unsettled(const std::function<bool(const ForeignKeyEvent&)>& matches) const;
    /// REQUIRES: no mark will be gone back to.
    Status forget_settled();

    Mark mark() const { return {events_.size(), settled_count_, modes_}; }
    void roll_back_to(const Mark& mark);
    void clear();

  private:
    /// Consecutive events that were settled one after the other.
    struct SettledRun {
        std::size_t first, count;
    };
    /// Calls `visit` with the position of each unsettled event and with the event, up to the first error.
    Status for_each_unsettled(
        const std::function<Status(std::size_t position, const ForeignKeyEvent&)>& visit) const;
    void mark_settled(std::size_t position);

    TempSpace& temp_;
    EventQueue events_;
    std::vector<bool> is_settled_;     // by position; may be shorter than events_
    std::vector<SettledRun> settled_;  // in the order of settling
    std::size_t settled_count_ = 0;
    Modes modes_;
    int settling_ = 0;  // one within the other
};

}  // namespace aerolith
