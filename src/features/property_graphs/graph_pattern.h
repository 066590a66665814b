#pragma once

#include "features/property_graphs/element_rows.h"
#include "planner/logical/graph_search.h"

namespace aerolith {

/// An element variable, or an element pattern without one.
struct PatternVariable {
    std::string_view name;  // empty if it has none
    bool is_edge = false;
    std::size_t group = 0;
    ElementTables labeled;  // the tables that satisfy its label expressions
    ElementTables tables;   // those of them that the neighboring patterns can connect to
    bool needs_identity = false;
    std::vector<OutputColumn> properties = {};  // those that the query reads
};

/// The connection between two vertex variables.
struct PatternHop {
    enum class Kind : std::uint8_t {
        kEdge,
        kSame,        ///< two adjacent vertex patterns
        kRepetition,  ///< a quantified pattern
    };
    Kind kind = Kind::kSame;
    std::size_t left = 0, right = 0;
    std::size_t inner = 0;  // the variable of kEdge, or the group of kRepetition
    ast::PathFactor::Direction direction = {};
    std::vector<EdgeUse> uses = {};
};

/// A sequence of element patterns.
struct PatternChain {
    std::size_t first = 0, last = 0;  // vertex variables
    std::int64_t edges = 0;           // outside quantified patterns
};

/// A quantified pattern. Group 0 is everything outside them, and has only `hops`.
struct PatternGroup {
    std::vector<PatternHop> hops;
    PatternChain chain;
    GraphSearchRules rules;
    OutputColumn repetitions;
    /// The properties that aggregates read, each with the array of its values along the path.
    std::vector<std::pair<OutputColumn, OutputColumn>> lists;
};

struct PatternPath {
    std::string_view name;
    PatternChain chain;
    std::vector<std::size_t> groups;
    /// True for ANY SHORTEST on more than a quantified pattern, so that a search alone cannot choose the paths.
    bool needs_selection = false;
};

/// The MATCH clause of GRAPH_TABLE as variables and the hops between them.
struct GraphPattern {
    std::vector<PatternVariable> variables;
    std::vector<PatternGroup> groups;
    std::vector<PatternPath> paths;
    /// The WHERE clauses inside the paths with their groups, in the order of the text.
    std::vector<std::pair<const ast::Expr*, std::size_t>> conditions;

    /// Fails with 0A000 for a combination of quantifiers and selectors that is not supported.
    static Result<GraphPattern> analyze(BindContext& context, const GraphSchema& graph,
                                        ast::List<ast::PathPattern> paths);
    /// Returns the number of edges of a path, as a bigint.
    Result<ExprPtr> length_of(BindContext& context, const PatternPath& path) const;
};

/// A bound conjunct of a WHERE clause in GRAPH_TABLE.
struct PatternCondition {
    ExprPtr expr;
    std::size_t group = 0;
    bool follows_selection = false;  // it applies to the paths that ANY SHORTEST has chosen
};

/// Returns a plan with a row for each match. Its columns include the properties of the variables of group 0, and the
/// repetitions and lists of the other groups. Edges become joins, and each quantified pattern a LogicalGraphSearch.
Result<LogicalPtr> plan_pattern(BindContext& context, const GraphSchema& graph,
                                const GraphPattern& pattern,
                                std::vector<PatternCondition> conditions);

}  // namespace aerolith
