#pragma once

#include <algorithm>
#include <vector>

#include "executor/context.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Tracks the tables that the session's unfinished statements use, so that nested DDL cannot change them: the tables of
/// running plans and open cursors, tables being altered, and tables whose triggers are running.
class TablesInUse {
  public:
    /// Marks the tables of `plan` as in use until `context` is destroyed.
    void add(ExecContext& context, PhysicalPlanPtr plan) {
        context.statement.running.plan = std::move(plan);
        plans_.push_back(context.statement.running);
    }

    /// Marks a table as in use for the lifetime of this object. Hold objects must be destroyed in reverse order of
    /// creation.
    class Hold {
      public:
        Hold(TablesInUse& tables, Oid table) : tables_(tables) { tables_.held_.push_back(table); }
        ~Hold() { tables_.held_.pop_back(); }
        Hold(const Hold&) = delete;
        Hold& operator=(const Hold&) = delete;

      private:
        TablesInUse& tables_;
    };

    /// The scope of a DDL statement. Tables that it passes to take() are in use for nested statements, but not for the
    /// statement itself.
    class DdlScope {
      public:
        explicit DdlScope(TablesInUse& tables)
            : tables_(tables), outer_(tables.own_), size_(tables.held_.size()) {
            tables_.own_ = size_;
        }
        ~DdlScope() {
            tables_.held_.resize(size_);
            tables_.own_ = outer_;
        }
        DdlScope(const DdlScope&) = delete;
        DdlScope& operator=(const DdlScope&) = delete;

      private:
        TablesInUse& tables_;
        const std::size_t outer_;
        const std::size_t size_;
    };

    /// Marks `table` as in use by the current DDL statement. Returns false if another statement of this session uses
    /// it.
    /// REQUIRES: a DdlScope is active.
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
    std::size_t own_ = 0;  // index in held_ of the innermost statement's first table
};

}  // namespace aerolith
