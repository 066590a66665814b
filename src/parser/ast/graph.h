#pragma once

#include "parser/ast/select.h"

// The items of FROM of SQL/PGQ (SQL:2023 part 16). Views store these nodes, including the values of the enumerations.
namespace aerolith::ast {

struct GraphLabel {
    std::string_view name;  ///< Empty for the default label.
    List<Target> properties;
    bool has_all_columns = true;  ///< True for PROPERTIES ALL COLUMNS, which is the default.
    List<Identifier> excluded;    ///< The columns in ALL COLUMNS EXCEPT.
};

/// SOURCE or DESTINATION of an edge table. The lists are empty if they were omitted.
struct GraphEndpoint {
    List<Identifier> columns;
    Identifier vertex;  ///< The alias of a vertex table.
    List<Identifier> referenced;
};

/// An entry of VERTEX TABLES or EDGE TABLES.
struct GraphElementTable {
    RelationName table;
    std::string_view alias;  ///< The name of the table, if no alias was given.
    List<Identifier> key;
    bool is_edge = false;
    GraphEndpoint source, destination;
    List<GraphLabel> labels;  ///< Never empty.
};

/// PROPERTY GRAPH (...). A property graph is a view that selects from this item.
struct PropertyGraph : TableRefOf<TableRefKind::kPropertyGraph> {
    List<GraphElementTable> elements;
};

struct LabelExpr {
    enum class Kind : std::uint8_t { kName, kWildcard, kNot, kAnd, kOr };
    Kind kind = Kind::kName;
    std::string_view name;
    List<const LabelExpr*> operands;
    int location = -1;
};

/// A vertex pattern, an edge pattern or a path pattern in parentheses, with its quantifier.
struct PathFactor {
    enum class Kind : std::uint8_t { kVertex, kEdge, kSubpath };
    enum class Direction : std::uint8_t { kAny, kRight, kLeft };
    static constexpr int kUnbounded = -1;

    Kind kind = Kind::kVertex;
    Direction direction = Direction::kAny;
    std::string_view variable;  ///< Empty if there is none.
    const LabelExpr* labels = nullptr;
    List<const PathFactor*> factors;  ///< The contents of kSubpath.
    const Expr* where = nullptr;
    bool is_quantified = false;
    int min = 1, max = 1;
    int location = -1;
};

enum class PathMode : std::uint8_t { kWalk, kTrail, kSimple, kAcyclic };
/// The keywords of the values of PathMode.
inline constexpr std::string_view kPathModeWords[] = {"WALK", "TRAIL", "SIMPLE", "ACYCLIC"};

struct PathPattern {
    std::string_view variable;  ///< Empty if there is none.
    bool is_shortest = false;   ///< True for ANY SHORTEST, and for ANY.
    PathMode mode = PathMode::kWalk;
    List<const PathFactor*> factors;
    int location = -1;
};

/// GRAPH_TABLE (graph MATCH paths [WHERE condition] COLUMNS (columns))
struct GraphTable : TableRefOf<TableRefKind::kGraphTable> {
    RelationName graph;
    List<PathPattern> paths;
    const Expr* where = nullptr;
    List<Target> columns;
};

}  // namespace aerolith::ast
