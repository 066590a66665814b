#pragma once

#include <functional>

#include "planner/deparse/query_record.h"

namespace aerolith {

class BindContext;
class Scope;

/// The services of the Deparser with which a FromItem prints itself.
struct FromItemPrinter {
    std::string& out;
    /// True if the functions in the item's TableRecord reference other items of the same FROM clause.
    bool is_lateral = false;
    /// Returns an expression as SQL. The flag selects whether an implicit cast at its root is printed.
    std::function<std::string(const Expr&, bool)> value;
    std::function<std::string(Type)> type;
    std::function<std::string(std::string_view)> quoted;
    /// Appends text on a new line. The numbers change the indentation before it, after it, and for that line alone.
    std::function<void(std::string_view, int, int, int)> line;
    std::function<std::string(Oid)> relation;
    /// Makes the columns of one of TableRecord::parts printable, and returns its alias. If the flag is true, the alias is
    /// made unique and qualifies the columns. Otherwise all columns in the item are printed unqualified.
    std::function<std::string(const TableRecord&, bool)> declare;
};

/// An item of FROM that computes a table, such as JSON_TABLE. See docs/internals/adding-a-from-item.md.
struct FromItem {
    std::string_view name;  ///< the default alias
    /// The syntax node. With kFunction, the item takes over each plain call of the unqualified `name` in FROM.
    ast::TableRefKind kind = ast::TableRefKind::kFunction;
    /// Binds the item to logical operators, and ends with add_from_item().
    Result<LogicalPtr> (*bind)(BindContext& context, const ast::TableRef& ref,
                               Scope& scope) = nullptr;
    /// Prints the item without its alias, for a stored definition.
    void (*print)(const ast::TableRef& ref, const TableRecord& table,
                  const FromItemPrinter& printer) = nullptr;
    /// If set, the item takes over only the calls for which this returns true.
    bool (*accepts)(const ast::FunctionCall& call) = nullptr;
};

/// Returns the items of this server. Only install_feature() changes the list.
std::vector<FromItem>& from_items();
/// Returns the item that implements `ref`, or null for a relation, subquery, join or ordinary function.
const FromItem* find_from_item(const ast::TableRef& ref);

/// Returns the alias of `ref`, or else the name of its FromItem.
std::string_view from_item_alias(const ast::TableRef& ref);
/// Adds the table of a FromItem to `scope`, and returns the plan that computes `columns` from the rows of `source`.
/// `written` holds the `functions` and `values` for FromItem::print, which are needed only if the recorder is on.
Result<LogicalPtr> add_from_item(BindContext& context, const ast::TableRef& ref, LogicalPtr source,
                                 std::vector<ProjectItem> columns, TableRecord written,
                                 Scope& scope);

}  // namespace aerolith
