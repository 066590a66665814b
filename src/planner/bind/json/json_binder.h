#pragma once

#include "functions/json/query_options.h"
#include "parser/ast/json.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"

namespace aerolith {

/// Binds one construct of SQL/JSON to calls of the functions that do what it says.
class JsonBinder {
  public:
    JsonBinder(BindContext& context, const Scope& scope, ExprPlace place)
        : context_(context), coercer_(context.coercer), scope_(scope), place_(place) {}

    Result<ExprPtr> bind(const ast::JsonCall& call);
    Result<ExprPtr> bind(const ast::JsonQuery& query);
    /// Adds the table to `scope`.
    Result<LogicalPtr> bind(const ast::JsonTable& table, Scope& scope);

    /// SQL:2023's (document).a.b[0]
    Result<ExprPtr> bind_accessors(ExprPtr document, ast::List<ast::IndirectionStep> steps);
    /// The same without parentheses. `failure`: why `name` is no column; it stands unless the name
    /// begins with that of a document.
    Result<ExprPtr> bind_dotted(const ast::ColumnRef& name, ast::List<ast::IndirectionStep> steps,
                                Error failure);

    static bool is_json(Oid type) { return type == type_oid::kJson || type == type_oid::kJsonb; }

  private:
    /// What a path is asked of.
    struct Input {
        ExprPtr document;
        std::vector<std::string> names;
        std::vector<ExprPtr> passed;
    };
    struct Table;

    Result<ExprPtr> bind_expr(const ast::Expr& expr) {
        return aerolith::bind_expr(context_, expr, scope_, place_);
    }
    // constructors.cpp
    Result<Type> bind_returning(const ast::JsonReturning& returning, Oid otherwise);
    Result<ExprPtr> with_result(const ast::JsonCall& syntax, ExprPtr call);
    // queries.cpp
    Result<Input> bind_input(const ast::Expr& document, ast::List<ast::FunctionArgument> passing);
    Result<ExprPtr> bind_path(const ast::Expr& path);
    Result<ExprPtr> bind_default(const ast::JsonBehavior& behavior, Type type);
    Result<ExprPtr> bind_query(ast::JsonQuery query, Input input);
    // table.cpp
    Status add_path(const ast::JsonTablePath& path, std::int32_t parent, Table& table);

    BindContext& context_;
    const Coercer& coercer_;
    const Scope& scope_;
    ExprPlace place_;
};

}  // namespace aerolith
