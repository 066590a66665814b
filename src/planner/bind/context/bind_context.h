#pragma once

#include <memory>
#include <vector>

#include "planner/bind/bind_environment.h"
#include "planner/bind/coerce.h"
#include "planner/bind/context/form_recorder.h"
#include "planner/bind/context/name_lookup.h"
#include "planner/bind/context/row_types.h"
#include "planner/bind/context/set_calls.h"
#include "planner/bind/context/statement_uses.h"
#include "planner/bind/context/symbols.h"
#include "planner/bind/context/virtual_columns.h"
#include "planner/bind/from/row_security.h"
#include "planner/bind/masks/column_masker.h"
#include "planner/bind/query/common_tables.h"
#include "planner/bind/scope.h"

namespace aerolith {

class RuleBinder;

/// Holds all state for binding one statement, split among its components. The functions that bind expressions, queries
/// and data-modifying statements are stateless. Construction does not allocate memory.
class BindContext {
  public:
    BindContext(BindEnvironment& environment, ParameterTypes& parameters);
    BindContext(const BindContext&) = delete;

    ColumnId new_column() { return next_column_++; }
    OutputColumn new_output(std::string_view name, Type type) {
        uses.note_collation_of(type);
        return {new_column(), std::string(name), type};
    }
    ColumnId next_column() const { return next_column_; }
    void reserve_columns(ColumnId first) { next_column_ = std::max(next_column_, first); }
    /// Creates a scope. The context owns it until binding ends, because other scopes point to it.
    Scope& new_scope(const Scope* parent = nullptr);

    /// Notes that the statement reads the columns in `expr`, for privileges and dependencies.
    void note_columns(const Expr& expr);
    /// Makes trees bound from now on keep their written form, for deparsing. Such trees cannot be executed.
    void keep_written_form();

    BindEnvironment& environment;
    ParameterTypes& parameters;
    StatementUses uses;
    Symbols symbols;
    Coercer coercer;
    NameLookup names;
    RowTypes row_types;
    SetCalls set_calls;
    FormRecorder recorder;
    CommonTables ctes;
    RowSecurity policies;
    ColumnMasker masks;
    VirtualColumns virtual_columns;
    /// Permits calls of internal functions. Set only while binding server-generated SQL that contains no user-supplied
    /// text.
    bool names_internal_functions = false;
    bool reads_transition_table = false;
    std::map<std::string, std::uint32_t, std::less<>> alias_uses;  // see LogicalScan::repetition
    // Applies the rewrite rules of the data-modifying statement being bound
    RuleBinder* rules = nullptr;

    /// State that the statement and its outermost query exchange: which query belongs to a cursor or may have AS OF
    /// SYSTEM TIME, and the resulting values of BoundStatement::positioned and BoundStatement::as_of.
    struct TopQuery {
        const ast::SelectStatement* cursor_query = nullptr;
        std::vector<Oid> positioned;
        const ast::SelectStatement* as_of_query = nullptr;  // the query that may set `as_of`
        ExprPtr as_of;
    } top;

  private:
    ColumnId next_column_ = 1;  // 0 is not a valid column id
    std::vector<std::unique_ptr<Scope>> scopes_;
};

/// Scope guard for binding a definition stored in the catalog (a BoundTree). Names are resolved from the tree's symbol
/// table, and `arguments` replaces the variables of the running function.
class InsideTree {
  public:
    InsideTree(BindContext& context, const BoundTree& tree, Variables* arguments = nullptr)
        : symbols_(context.symbols.replay(tree)),
          variables_(context.environment.variables, arguments) {}

  private:
    ScopedValue<Symbols::State> symbols_;
    ScopedValue<Variables*> variables_;
};

/// Scope guard for expanding a view, rule or policy. Hides the statement's WITH queries from the definition.
class InsideDefinition {
  public:
    explicit InsideDefinition(BindContext& context)
        : ctes_(context.ctes.hide()), depth_(context.names.enter_definition()) {}

  private:
    ScopedValue<CommonTables::Known> ctes_;
    ScopedValue<int> depth_;
};

}  // namespace aerolith
