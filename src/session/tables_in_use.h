#pragma once

#include <algorithm>
#include <vector>

#include "executor/context.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// What the session's unfinished statements work with: the plans that run or wait as cursors, the
/// tables that are being reshaped, and those whose triggers run.
class TablesInUse {
  public:
    /// As long as the context lives.
    void add(ExecContext& context, PhysicalPlanPtr plan) {
        context.running.plan = std::move(plan);
        plans_.push_back(context.running);
    }

    /// A table in use without a plan; ended in the reverse order.
    class Hold {
      public:
        Hold(TablesInUse& tables, Oid table) : tables_(tables) { tables_.held_.push_back(table); }
        ~Hold() { tables_.held_.pop_back(); }
        Hold(const Hold&) = delete;
        Hold& operator=(const Hold&) = delete;

      private:
        TablesInUse& tables_;
    };

    /// While a statement reshapes tables: what it takes is in use for those that run within it, not
    /// for itself.
    class Reshaping {
      public:
        explicit Reshaping(TablesInUse& tables)
            : tables_(tables), outer_(tables.own_), size_(tables.held_.size()) {
            tables_.own_ = size_;
        }
        ~Reshaping() {
            tables_.held_.resize(size_);
            tables_.own_ = outer_;
        }
        Reshaping(const Reshaping&) = delete;
        Reshaping& operator=(const Reshaping&) = delete;

      private:
        TablesInUse& tables_;
        const std::size_t outer_;
        const std::size_t size_;
    };

    /// False: another statement works with it. REQUIRES: a Reshaping.
    bool take(Oid table) {
        const auto own = held_.begin() + static_cast<std::ptrdiff_t>(own_);
        if (std::find(held_.begin(), own, table) != own) return false;
        for (const RunningPlan& running : plans_)
            if (std::ranges::find(running.plan->tables, table) != running.plan->tables.end())
                return false;
        held_.push_back(table);
        return true;
    }

  private:
    RunningPlans plans_;
    std::vector<Oid> held_;
    std::size_t own_ = 0;  // where the innermost statement's begin
};

}  // namespace aerolith
