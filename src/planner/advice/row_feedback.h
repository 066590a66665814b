#pragma once

#include <atomic>
#include <map>
#include <mutex>

#include "planner/hints/plan_hints.h"
#include "planner/physical/plan_fwd.h"

namespace aerolith {

struct PhysicalNode;

/// The row counts of scans and joins that a node's planner has misestimated, by statement. Later plans of the statement
/// keep their estimates within the range of the observed counts. See docs/guides/plan-stability.md. Thread-safe.
class RowFeedback {
  public:
    struct Statement {
        Oid database = kInvalidOid, role = kInvalidOid;
        std::uint64_t fingerprint = 0;

        auto operator<=>(const Statement&) const = default;
    };
    /// Identifies the statistics and sizes of a statement's tables. A change discards the observations.
    struct Tables {
        std::uint64_t hash = 0;
        bool are_analyzed = true;
    };
    struct Run {
        const PhysicalPlan& plan;
        /// Returns the rows that a node has produced, or nullopt if it has not run.
        std::function<std::optional<double>(const PhysicalNode&)> rows_of;
        bool has_read_all = false;  ///< the consumer took all rows of the plan
        std::uint64_t inputs = 0;   ///< a hash of the literals and parameter values
    };

    /// Returns whether a run of the plan can yield an observation.
    static bool is_worth_counting(const PhysicalPlan& plan);
    /// Returns whether the statement should be planned again. `tables` is called only if it is needed.
    bool observe(const Statement& statement, const Run& run, const std::function<Tables()>& tables);
    /// Returns the observations as Rows hints.
    std::vector<Hint> hints(const Statement& statement,
                            const std::function<Tables()>& tables) const;

  private:
    struct Range {
        double low = 0, high = 0;
        std::uint64_t inputs = 0;  // of the first observation
        // A single run may have had unusual values, and must not change the plan of all others.
        bool is_confirmed = false;
    };
    struct Entry {
        std::uint64_t tables = 0;
        std::map<RelationNames, Range> ranges = {};
    };
    static constexpr std::size_t kMaxStatements = 2000, kMaxRanges = 32;

    std::shared_ptr<const Entry> find(const Statement& statement) const;
    void store(const Statement& statement, const Entry& entry);

    mutable std::mutex mutex_;
    std::map<Statement, std::shared_ptr<const Entry>> entries_;
    std::atomic<bool> is_empty_{true};
};

}  // namespace aerolith
