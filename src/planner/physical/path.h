#pragma once

#include <functional>
#include <vector>

#include "planner/nodes/node.h"

namespace aerolith {

class PhysicalBuilder;

/// Conditions that must all hold, in the order of their evaluation. The logical plan or the
/// PathSearch owns the expressions.
using ConditionList = std::vector<const Expr*>;

struct OrderKey {
    const Expr* expr = nullptr;
    bool descending = false;
    bool nulls_first = false;
    /// Set on the first key of a query's ORDER BY if a vector index may answer it.
    enum class Precision : std::uint8_t {
        kExact,
        kAnyTopRows,  ///< the rows that a LIMIT selects must be sorted, but need not be the very first ones
        kRelaxed,  ///< all rows must be returned, but may be only approximately sorted
    };
    Precision precision = Precision::kExact;
};
using SortOrder = std::vector<OrderKey>;

/// The requirements that a parent places on the paths of a logical operator, and the properties that it could exploit.
struct PathGoal {
    /// A sort order that the parent could exploit (an "interesting order"). Paths report how many of its leading keys
    /// they provide.
    SortOrder order = {};
    /// Conditions that every path must apply. They can read columns of the outer side of a nested loop, which makes the
    /// path parameterized. Unless the operator is a scan, they must be leakproof, because they may be evaluated before
    /// the operator's own conditions.
    ConditionList conditions = {};
    /// The parent may stop before the last row, so that the startup cost matters.
    bool stops_early = false;
    /// If set, the parent reads only as many rows as this LIMIT and its OFFSET specify.
    const LogicalLimit* limit = nullptr;
    /// If true, the limit selects the first rows by `order`, rather than the first rows that the operator returns.
    bool limit_follows_order = false;
};

/// The estimates and physical properties of a path. Costs are microseconds of one core for one run,
/// and include the children.
struct PathProperties {
    double rows = 1;
    double startup_cost = 0;
    double total_cost = 0;
    /// The number of leading keys of the goal's order by which the rows are sorted.
    std::size_t sorted_keys = 0;
    /// True if an index finds rows by one of the conditions that the parent pushed down (PathGoal::conditions).
    bool is_parameterized = false;
    /// The number of scans per run that may have to read from another node.
    double remote_scans = 0;
    /// The path reads one row by a unique key, which is the cheapest kind of remote read.
    bool is_key_lookup = false;
    /// The path is a scan that has no bounds yet on the first key of the goal's order, so a merge join can add them.
    bool has_open_range = false;

    /// Returns the cost of reading the first `fraction` (0 to 1) of the rows.
    double cost_at(double fraction) const {
        return startup_cost + (total_cost - startup_cost) * fraction;
    }
    /// Returns the properties of a streaming operator above this path that adds `cost` in total.
    PathProperties plus(double cost) const {
        PathProperties above = *this;
        above.total_cost += cost;
        above.has_open_range = false;
        return above;
    }
    /// Returns the properties of a blocking operator above this path that adds `cost`. Such an operator reads all rows
    /// before it returns any and does not preserve order.
    PathProperties blocked(double cost) const {
        PathProperties above = plus(cost);
        above.startup_cost = above.total_cost;
        above.sorted_keys = 0;
        return above;
    }
};

/// One way to compute a logical operator. Plan nodes are created only for the chosen paths.
struct PlanPath : PathProperties {
    /// Creates the plan nodes, and may be called repeatedly. The second argument is the fraction of the rows that the
    /// parent expects to read.
    using Build = std::function<PhysicalPtr(PhysicalBuilder&, double)>;
    Build build;
};

/// The paths of one operator for one goal, none of which is dominated by another in total cost,
/// sort order and, if the goal stops early, startup cost. The PathSearch owns the paths.
class PathSet {
  public:
    explicit PathSet(const PathGoal& goal) : compares_startup_(goal.stops_early) {}

    /// Returns whether a path of the set is at least as good in every respect.
    bool dominates(const PathProperties& candidate) const;
    /// Adds a path that is not dominated, and removes the paths that it dominates.
    void insert(const PlanPath& path);
    /// Returns the cheapest path for reading `fraction` of the rows among those that are sorted by
    /// at least `sorted_keys` keys, or null if there is none. Never null for 0 keys.
    const PlanPath* cheapest(double fraction = 1, std::size_t sorted_keys = 0) const;

    auto begin() const { return paths_.begin(); }
    auto end() const { return paths_.end(); }

  private:
    bool is_as_good(const PathProperties& one, const PathProperties& other) const;

    bool compares_startup_;
    std::vector<const PlanPath*> paths_;
};

SortOrder sort_order(const std::vector<SortKey>& keys);
/// Returns the number of leading keys that are the same in both orders.
std::size_t common_prefix(const SortOrder& one, const SortOrder& other);

}  // namespace aerolith
