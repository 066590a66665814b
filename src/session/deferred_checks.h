#pragma once

#include <deque>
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

    bool is_deferred(Oid constraint, bool initially) const;
    Modes& modes() { return modes_; }

    void add(ForeignKeyEvent event) { events_.push_back({std::move(event)}); }
    /// Calls `settle` for those that are due, in their order; also for those that it adds itself.
    Status settle_due(const std::function<bool(const ForeignKeyEvent&)>& is_due,
                      const std::function<Status(const ForeignKeyEvent&)>& settle);
    bool has_unsettled(const std::function<bool(const ForeignKeyEvent&)>& matches) const;
    /// REQUIRES: no mark will be gone back to.
    void forget_settled();

    Mark mark() const { return {events_.size(), settled_.size(), modes_}; }
    void roll_back_to(const Mark& mark);
    void clear();

  private:
    struct Entry {
        ForeignKeyEvent event;
        bool is_settled = false;
    };
    std::deque<Entry> events_;
    std::vector<std::size_t> settled_;  // places among them, in the order of settling
    Modes modes_;
    int settling_ = 0;  // one within the other
};

}  // namespace aerolith
