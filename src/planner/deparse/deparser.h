#pragma once

#include <map>
#include <set>
#include <string>

#include "planner/deparse/catalog_names.h"
#include "planner/deparse/change_record.h"
#include "planner/deparse/json_syntax.h"
#include "planner/deparse/query_record.h"
#include "planner/deparse/xml_syntax.h"
#include "types/format_settings.h"

namespace aerolith {

/// Prints bound expressions and queries as SQL, with the same layout and parentheses as PostgreSQL's ruleutils.c. The
/// input must have been bound after BindContext::keep_written_form().
class Deparser {
  public:
    Deparser(const CatalogNames& names, const FormatSettings& format, bool pretty)
        : names_(names), format_(format), pretty_(pretty) {}

    /// Registers the column names of `table`, for printing an expression that is not part of a query.
    void name_row(const RelationDescriptor& table);
    /// Registers the column names of OLD or NEW, whose column ids are the column numbers plus `offset`.
    void name_row(const RelationDescriptor& table, const std::string& alias, ColumnId offset);
    /// Makes parameter `index` print as `field`, qualified with `record` where needed, instead of as $n.
    void name_parameter(std::uint32_t index, std::string_view record, std::string_view field) {
        parameters_[index] = {std::string(record), std::string(field)};
    }
    /// Returns `expr` as SQL. `show_implicit` selects whether an implicit cast at the root is printed.
    std::string print(const Expr& expr, bool show_implicit);
    /// Returns `query` as SQL. `columns` overrides the names of the result columns, as for a view; it may be null.
    std::string print(const QueryRecord& query, const std::vector<std::string>* columns);
    /// Returns a statement of a function body as SQL. If `as_value` is true, prints only the first select list item, on
    /// one line.
    std::string print_in_body(const QueryRecord& query, bool as_value);

  private:
    struct ColumnLabel {
        std::string table;  // empty if the column is not qualified
        std::string column;
        bool is_keyword = false;
        std::string written_table = {};  // the table's name in the stored tree
    };
    /// The names that the columns of USING must have on both sides of their joins.
    struct UsingNames {
        /// The USING name that each merged column must keep
        std::map<ColumnId, std::string> of_columns;
        std::set<std::string> reserved;  // USING names that no other column may take
    };
    static constexpr int kStep = 8;  // indentation of a nested query
    using Names = const std::vector<std::string>*;

    // print_expr.cpp, print_call.cpp, print_arguments.cpp
    void put(const Expr& expr, bool show_implicit);
    /// Prints `expr` between two texts, without an implicit cast at its root.
    void put_between(std::string_view before, const Expr& expr, std::string_view after = {});
    void put_paren(const Expr& expr, bool show_implicit, const Expr& parent);
    void put_list(const std::vector<ExprPtr>& list);
    void put_search_and_cycle(const ast::CommonTableExpr& syntax, const QueryRecord& query);
    void put_bool(const Expr& expr);
    /// Prints the function's name, qualified if a call with these `arguments` would not find it otherwise.
    void put_called_name(const Signature& function, const Routine* routine,
                         const std::vector<ExprPtr>& arguments, bool is_variadic);
    /// Prints the arguments of a call in their written order and notation, without parentheses.
    void put_arguments(const std::vector<ExprPtr>& arguments, bool is_variadic);
    void put_set_call(const SetFunction& function, const std::vector<ExprPtr>& arguments);
    /// Prints an item of a list in which t.* would be expanded, adding a cast to prevent that.
    void put_list_item(const Expr& expr, bool show_implicit);
    void put_whole_row(const Expr& row);
    void put_test(const Expr& expr);
    void put_parameter(std::uint32_t index);
    void put_field(const Expr& expr);
    void put_call(const Expr& expr, bool show_implicit);
    void put_function(const Expr& expr);
    XmlSyntax xml_syntax();
    void put_xml(const Expr& expr);
    void put_name(const Signature& function, const Routine* routine = nullptr);
    /// Prints the aggregate's name and arguments, without the closing parenthesis.
    void put_aggregate_head(const AggregateFunction& function, const Expr& expr, bool distinct);
    std::string shown_operator(const OperatorSpec& op);
    std::string shown_type(Type type);
    bool put_sql_syntax(const Expr& expr, std::string_view name);
    void put_operator(std::string_view name, const Expr& expr);
    void put_cast(const Expr& expr, bool show_implicit);
    void put_case(const Expr& expr);
    void put_keys(const std::vector<SortKey>& keys) { put_order_by({}, keys, false); }
    void put_direction(const SortKey& key);
    void put_aggregate(const Expr& expr);
    void put_filter(const ExprPtr& filter);
    void put_any_all(const Expr& expr);
    void put_subscript(const Expr& expr);
    void put_subquery(const Expr& expr);
    void open() { out_ += pretty_ ? "" : "("; }
    void close() { out_ += pretty_ ? "" : ")"; }

    std::string text_of(const auto& put_it) {
        std::string before = std::exchange(out_, {});
        put_it();
        return std::exchange(out_, std::move(before));
    }

    // print_json.cpp
    /// Prints `expr` and returns true if it is an SQL/JSON construct; otherwise returns false.
    bool put_json(const Expr& expr);

    // print_constant.cpp
    enum class TypeLabel { kNever, kWhenNeeded, kAlways };
    void put_constant(const Value& value, TypeLabel label);
    bool put_negated_number(const Expr& expr);

    // print_query.cpp
    void put_query(const QueryRecord& query, Names columns, bool visible_names, int indent);
    void put_with(const QueryRecord& query);
    void put_set_operations(const QueryRecord& query, std::size_t count, Names columns,
                            bool visible_names);
    void put_operand(const QueryRecord& query, Names columns, bool visible_names);
    void put_select(const QueryRecord& query, Names columns, bool visible_names);
    /// Prints the items of GROUP BY, or of an item of kind `parent`.
    void put_group_items(const QueryRecord& query, ast::List<ast::GroupItem> items,
                         ast::GroupItem::Kind parent);
    void put_named_values(const QueryRecord& query, Names columns);
    void put_values(const QueryRecord& query);
    void put_targets(const QueryRecord& query, Names columns, bool visible_names);
    void put_order_by(const QueryRecord& query, const std::vector<SortKey>& keys, bool ordinals);
    void put_sort_expression(const QueryRecord& query, const Expr& expr, bool ordinals);
    /// Prints the clause that starts with `word`, unless `expr` is null. For `plus`, see keyword().
    void put_clause(std::string_view word, const ExprPtr& expr, int plus);
    void put_limit(const QueryRecord& query);
    void put_locking(const QueryRecord& query);
    void keyword(std::string_view text, int before, int after, int plus);
    void space();

    // print_window.cpp
    void put_window_call(const Expr& expr);
    void put_window(const ast::WindowDefinition& syntax, const WindowSpecification& window);
    void put_frame_bound(const WindowFrameBound& bound);
    void put_named_windows(const QueryRecord& query);

    // print_from.cpp
    void put_from(const QueryRecord& query, std::string_view word = " FROM ");
    std::string shown_relation(Oid relation) const;
    void put_from_item(const QueryRecord& query, const ast::TableRef& ref);
    void put_join(const QueryRecord& query, const ast::JoinRef& ref);
    void put_table_function(const QueryRecord& query, const ast::FunctionRef& ref);
    static bool references_sibling_tables(const QueryRecord& query, const TableRecord& table);
    void put_as_call(const Expr& expr);
    void put_definitions(const SetFunctionItem& function);
    void put_alias(const QueryRecord& query, const ast::TableRef& ref);

    // table_names.cpp
    void name_tables(const QueryRecord& query);
    void name_table(const QueryRecord& query, const ast::TableRef& ref, UsingNames used);
    std::string choose_alias(const TableRecord& table, const ast::TableRef& ref);
    void name_columns(const TableRecord& table, bool is_join, const UsingNames& used);

    // print_change.cpp
    void put_change(const QueryRecord& query);
    void put_update_or_delete(const QueryRecord& query);
    void put_insert(const QueryRecord& query);
    void put_inserted(const ChangeRecord::Action& action, const QueryRecord* source,
                      int values_indent);
    void put_assigned_column(const ChangeRecord::Assignment& target);
    void put_assigned_value(const ExprPtr& value);
    void put_assignments(const std::vector<ChangeRecord::Assignment>& assignments);
    void put_conflict(const ChangeRecord::Conflict& conflict);
    void put_merge(const QueryRecord& query);

    const CatalogNames& names_;
    const FormatSettings& format_;
    bool pretty_;
    std::string out_;
    int indent_ = 0;
    // The table given to name_row(), which qualifies its columns in subqueries
    std::string row_name_;
    bool is_in_query_ = false, is_one_line_ = false;
    std::map<ColumnId, ColumnLabel> labels_;
    std::map<std::uint32_t, ColumnLabel> parameters_;
    std::map<const TableRecord*, std::string> aliases_;
    /// The column labels that apply inside each join that has an alias.
    std::map<const ast::TableRef*, std::map<ColumnId, ColumnLabel>> inner_labels_;
    /// Aggregate calls that are written in a subquery but belong to an outer query, by result column.
    std::map<ColumnId, const Expr*> outer_aggregates_;
    // Tables that must be printed with a column alias list
    std::set<const TableRecord*> with_renamed_columns_;
    // WITH query names; a relation with such a name must be schema-qualified
    std::set<std::string_view> cte_names_;
    bool omits_table_names_ = false;
    // The input columns that ORDER BY must qualify nevertheless
    std::set<std::string> shadowed_names_;
    std::set<std::string> taken_;  // aliases used by this query and enclosing queries
};

}  // namespace aerolith
