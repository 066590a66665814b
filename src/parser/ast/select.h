#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/statement.h"
#include "parser/ast/table_ref.h"

namespace aerolith::ast {

/// An output column of SELECT or RETURNING.
struct Target {
    const Expr* expr = nullptr;
    std::string_view alias;
    int location = -1;
};

struct GroupItem {
    enum class Kind : std::uint8_t { kExpr, kEmpty, kRollup, kCube, kSets };
    Kind kind = Kind::kExpr;
    /// The grouping expression, if `kind` is kExpr. A parenthesized list (a RowExpr without the ROW keyword) means
    /// several grouping columns.
    const Expr* expr = nullptr;
    List<GroupItem> items;
    int location = -1;
};

enum class FrameMode : std::uint8_t { kRange, kRows, kGroups };
enum class FrameExclusion : std::uint8_t { kNone, kCurrentRow, kGroup, kTies };

struct FrameBound {
    enum class Kind : std::uint8_t {
        kUnboundedPreceding,
        kOffsetPreceding,
        kCurrentRow,
        kOffsetFollowing,
        kUnboundedFollowing,
    };
    Kind kind = Kind::kUnboundedPreceding;
    const Expr* offset = nullptr;
};

/// A window specification: OVER (...), OVER name or WINDOW name AS (...).
struct WindowDefinition {
    std::string_view name;  ///< The name in WINDOW name AS (...) or OVER name.
    std::string_view reference;  ///< The base window in OVER (name ...).
    ExprList partition_by;
    List<SortItem> order_by;
    bool has_frame = false;
    FrameMode mode = FrameMode::kRange;
    FrameBound start;
    FrameBound end{FrameBound::Kind::kCurrentRow};
    FrameExclusion exclusion = FrameExclusion::kNone;
    int location = -1;
};

enum class LockStrength : std::uint8_t { kKeyShare, kShare, kNoKeyUpdate, kUpdate };
enum class LockWait : std::uint8_t { kBlock, kSkipLocked, kNoWait };

struct LockingClause {
    LockStrength strength = LockStrength::kUpdate;
    LockWait wait = LockWait::kBlock;
    List<RelationName> relations;  ///< The OF list; empty to lock all relations.
    int location = -1;
};

enum class CteMaterialize : std::uint8_t { kDefault, kAlways, kNever };

struct CteSearch {
    bool breadth_first = false;
    List<Identifier> columns;
    std::string_view sequence_column;
    int location = -1;
};

struct CteCycle {
    List<Identifier> columns;
    std::string_view mark_column;
    const Expr* mark_value = nullptr;
    const Expr* mark_default = nullptr;
    std::string_view path_column;
    int location = -1;
};

struct CommonTableExpr {
    std::string_view name;
    List<Identifier> columns;
    CteMaterialize materialize = CteMaterialize::kDefault;
    const Statement* query = nullptr;  ///< SELECT, INSERT, UPDATE or DELETE.
    const CteSearch* search = nullptr;
    const CteCycle* cycle = nullptr;
    int location = -1;
};

struct WithClause {
    bool recursive = false;
    List<CommonTableExpr> expressions;
    int location = -1;
};

struct IntoClause;  // create_table.h

enum class SetOperation : std::uint8_t { kNone, kUnion, kIntersect, kExcept };

/// A SELECT, VALUES or TABLE query, or a set operation that combines two queries.
struct SelectStatement : StatementOf<StatementKind::kSelect> {
    // Set operation. The fields of a plain SELECT are then empty.
    SetOperation set_operation = SetOperation::kNone;
    bool all = false;
    const SelectStatement* left = nullptr;
    const SelectStatement* right = nullptr;

    // VALUES. The parser does not check that the rows have equal length.
    List<ExprList> values;

    // Plain SELECT.
    bool distinct = false;
    ExprList distinct_on;
    const IntoClause* into = nullptr;
    List<Target> targets;
    List<const TableRef*> from;
    const Expr* as_of = nullptr;  ///< The time in AS OF SYSTEM TIME; null if omitted.
    const Expr* where = nullptr;
    List<GroupItem> group_by;
    bool group_distinct = false;
    const Expr* having = nullptr;
    List<WindowDefinition> windows;

    // Clauses that apply to all three forms.
    const WithClause* with = nullptr;
    List<SortItem> order_by;
    const Expr* limit = nullptr;  ///< For LIMIT ALL and LIMIT NULL, a Constant of type kNull.
    const Expr* offset = nullptr;
    bool with_ties = false;
    List<LockingClause> locking;
    /// Hash of a subquery's source text, including its parentheses; 0 if unknown. The binder uses it to recognize a
    /// repeated subquery.
    std::size_t text_hash = 0;
};

}  // namespace aerolith::ast
