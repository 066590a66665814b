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
#include "planner/bind/from/row_security.h"
#include "planner/bind/query/common_tables.h"
#include "planner/bind/scope.h"

namespace aerolith {

class RuleBinder;

/// What lasts as long as the binding of one statement. Each part keeps its own state; the functions
/// that bind expressions, queries and changes have none. Making one allocates nothing.
class BindContext {
  public:
    BindContext(BindEnvironment& environment, ParameterTypes& parameters);
    BindContext(const BindContext&) = delete;

    ColumnId new_column() { return next_column_++; }
    OutputColumn new_output(std::string_view name, Type type) {
        return {new_column(), std::string(name), type};
    }
    ColumnId next_column() const { return next_column_; }
    void reserve_columns(ColumnId first) { next_column_ = std::max(next_column_, first); }
    /// It is kept to the end of the binding: other scopes point to it.
    Scope& new_scope(const Scope* parent = nullptr);

    /// Notes that the statement reads the columns in `expr`, for privileges and dependencies.
    void note_columns(const Expr& expr);
    /// From now on trees keep the form they were written in, for printing. They cannot be executed.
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
    /// Set only while SQL is bound that the server wrote without any text of a user.
    bool names_internal_functions = false;
    RuleBinder* rules = nullptr;  // of the change that is being bound

    /// What the outermost query has to tell the statement: see BoundStatement.
    struct TopQuery {
        const ast::SelectStatement* of_cursor = nullptr;
        std::vector<Oid> positioned;
        const ast::SelectStatement* in_past = nullptr;  // the one that may set `as_of`
        ExprPtr as_of;
    } top;

  private:
    ColumnId next_column_ = 1;  // 0 names no column
    std::vector<std::unique_ptr<Scope>> scopes_;
};

/// While it lives, a stored tree is bound: names are replayed from its symbol table, and the
/// variables of the running function are replaced by `arguments`.
class InsideTree {
  public:
    InsideTree(BindContext& context, const BoundTree& tree, Variables* arguments = nullptr)
        : symbols_(context.symbols.replay(tree)),
          variables_(context.environment.variables, arguments) {}

  private:
    ScopedValue<Symbols::State> symbols_;
    ScopedValue<Variables*> variables_;
};

/// While it lives, a view, rule or policy is expanded, which cannot see the statement's WITH queries.
class InsideDefinition {
  public:
    explicit InsideDefinition(BindContext& context)
        : ctes_(context.ctes.hide()), depth_(context.names.enter_definition()) {}

  private:
    ScopedValue<CommonTables::Known> ctes_;
    ScopedValue<int> depth_;
};

}  // namespace aerolith
