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

    BindEnvironment& environment;
    ParameterTypes& parameters;
    StatementUses uses;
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

/// While it lives, the text of a view or a policy is bound: that knows nothing of the statement's
/// WITH queries, and its maker has had the right to use the schemas that it names.
class InsideDefinition {
  public:
    explicit InsideDefinition(BindContext& context)
        : ctes_(context.ctes.hide()), depth_(context.names.enter_definition()) {}

  private:
    ScopedValue<CommonTables::Known> ctes_;
    ScopedValue<int> depth_;
};

}  // namespace aerolith
