#pragma once

#include "functions/json/query_options.h"
#include "parser/ast/json.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"

namespace aerolith {

/// Binds one SQL/JSON construct to calls of the functions that implement it.
class JsonBinder {
  public:
    JsonBinder(BindContext& context, const Scope& scope, ExprPlace place)
        : context_(context), coercer_(context.coercer), scope_(scope), place_(place) {}

    Result<ExprPtr> bind(const ast::JsonCall& call);
    Result<ExprPtr> bind(const ast::JsonQuery& query);
    /// Binds JSON_TABLE and adds it to `scope`.
    Result<LogicalPtr> bind(const ast::JsonTable& table, Scope& scope);

    /// Binds the SQL:2023 simplified accessor (document).a.b[0].
    Result<ExprPtr> bind_accessors(ExprPtr document, ast::List<ast::IndirectionStep> steps);
    /// Binds a simplified accessor without parentheses, document.a.b. `failure` is the error from binding `name` as a
    /// column; it is returned unless a prefix of `name` is a json or jsonb value.
    Result<ExprPtr> bind_dotted(const ast::ColumnRef& name, ast::List<ast::IndirectionStep> steps,
                                Error failure);

    static bool is_json(Oid type) { return type == type_oid::kJson || type == type_oid::kJsonb; }

  private:
    /// The document and the PASSING variables that a path is evaluated against.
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

/// Implements FromItem::bind for JSON_TABLE.
Result<LogicalPtr> bind_json_table(BindContext& context, const ast::TableRef& ref, Scope& scope);

}  // namespace aerolith
