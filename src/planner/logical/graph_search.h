#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Specifies the paths that a graph search returns, and the layout of its inputs. A step is one match of a quantified
/// pattern, usually an edge.
struct GraphSearchRules {
    /// The children of the operator. A row of the three kinds of steps has the key of the vertex at which the step begins,
    /// the key of the one at which it ends, the key of its edge, and its values.
    enum Child : std::uint8_t {
        kSources,    ///< the rows at whose vertices the paths begin
        kAllSteps,   ///< the whole graph
        kStepsFrom,  ///< the steps that begin at a vertex of the working table
        kStepsTo,    ///< the steps that end at a vertex of the working table
        kTargets,    ///< optional: the keys of the vertices at which useful paths end
    };
    enum class Paths : std::uint8_t {
        kWalks,     ///< all paths
        kTrails,    ///< those that repeat no edge
        kSimple,    ///< those that repeat no vertex, except that they may end where they began
        kAcyclic,   ///< those that repeat no vertex
        kShortest,  ///< one path with the fewest steps for each source row and last vertex
    };
    static constexpr std::int64_t kUnbounded = INT64_MAX;
    /// The number of vertices in the working table for which kStepsFrom and kStepsTo are planned.
    static constexpr double kPlannedLookups = 10;

    static bool is_lookup(std::size_t child) { return child == kStepsFrom || child == kStepsTo; }

    Paths paths = Paths::kWalks;
    std::int64_t min_steps = 0, max_steps = kUnbounded;
    bool is_reversed = false;   ///< the values of a path are listed from its last step to its first
    std::uint32_t cte = 0;      ///< the id of the working table, whose rows are keys of vertices
    std::size_t key_width = 0;  ///< the columns in the key of a vertex
    std::size_t edge_width = 0;  ///< the columns in the key of an edge; 0 except for kTrails
    std::size_t value_count = 0;
};

/// Repeats each source row for every path from its vertex, and appends `columns`. It may or may not omit the paths that
/// end at no target.
struct LogicalGraphSearch : LogicalOpOf<LogicalGraphSearch, LogicalKind::kGraphSearch> {
    GraphSearchRules rules;
    /// For each child, its columns in the order of GraphSearchRules::Child. For the sources, the key of their vertex.
    std::vector<std::vector<ColumnId>> inputs;
    /// The key of the path's last vertex, its number of steps as a bigint, and an array for each value of the steps.
    std::vector<OutputColumn> columns;
};

}  // namespace aerolith
