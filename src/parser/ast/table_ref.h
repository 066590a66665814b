#pragma once

#include "parser/ast/expr.h"
#include "parser/ast/type_name.h"

namespace aerolith::ast {

struct SelectStatement;
struct FunctionCall;

enum class TableRefKind : std::uint8_t {
    kRelation,
    kSubquery,
    kFunction,
    kJoin,
    kJsonTable,
    kXmlTable,
    kPropertyGraph,
    kGraphTable,
};

struct Alias {
    std::string_view name;  ///< Empty if there is no alias.
    List<Identifier> columns;
};

/// Base class of the items of a FROM clause.
struct TableRef : TaggedNode<TableRefKind> {
    Alias alias;

  protected:
    explicit TableRef(TableRefKind k) : TaggedNode{k} {}
};

template <TableRefKind K>
struct TableRefOf : TableRef {
    static constexpr TableRefKind kKind = K;
    TableRefOf() : TableRef(K) {}
};

/// A clause that selects the rows of a table: TABLESAMPLE or, without a method, FOR SYSTEM_TIME. The latter has no
/// arguments for ALL, one for AS OF and two for BETWEEN.
struct TableSample {
    ObjectName method;
    ExprList arguments;
    const Expr* repeatable = nullptr;
    int location = -1;
};

struct RelationRef : TableRefOf<TableRefKind::kRelation> {
    RelationName name;
    bool only = false;
    const TableSample* sample = nullptr;

    bool has_system_time() const { return sample && sample->method.empty(); }
};

struct SubqueryRef : TableRefOf<TableRefKind::kSubquery> {
    const SelectStatement* query = nullptr;
    bool is_one_column = false;  ///< True if the subquery must return exactly one column.
    bool lateral = false;
};

/// One entry, name type [COLLATE c], of a column definition list: AS t(name type, ...).
struct ColumnDefinitionItem {
    std::string_view name;
    const TypeName* type = nullptr;
    ObjectName collation;
    int location = -1;
};

struct TableFunction {
    /// A FunctionCall, or an expression with function-like syntax such as COALESCE, CURRENT_DATE or CAST.
    const Expr* call = nullptr;
    List<ColumnDefinitionItem> columns;
};

/// A function in FROM: f(...) or ROWS FROM (f(...), ...).
struct FunctionRef : TableRefOf<TableRefKind::kFunction> {
    List<TableFunction> functions;
    bool rows_from = false;
    bool lateral = false;
    bool with_ordinality = false;
    List<ColumnDefinitionItem> columns;  ///< The column definition list in AS t(a int, b text).
};

/// An ASOF join matches each left row with at most one right row, the nearest one by an inequality.
enum class JoinKind : std::uint8_t { kInner, kLeft, kRight, kFull, kAsof, kAsofLeft };

/// A JOIN. CROSS JOIN is represented as an inner join without a condition.
struct JoinRef : TableRefOf<TableRefKind::kJoin> {
    JoinKind join = JoinKind::kInner;
    bool natural = false;
    const TableRef* left = nullptr;
    const TableRef* right = nullptr;
    const Expr* on = nullptr;
    List<Identifier> using_columns;
    std::string_view using_alias;  ///< The alias in USING (...) AS alias; empty if none.
};

}  // namespace aerolith::ast
