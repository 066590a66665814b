#include "planner/bind/change/change.h"

#include "common/scoped_value.h"
#include "planner/bind/change/inheritance_binder.h"
#include "planner/bind/change/insert.h"
#include "planner/bind/change/merge.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/rule_binder.h"
#include "planner/bind/stored/display_form.h"

namespace aerolith {
namespace {

Result<BoundStatement> bind_change_without_rules(BindContext& context,
                                                 const ast::Statement& statement) {
    if (const auto* insert = statement.try_as<ast::InsertStatement>())
        return bind_insert(context, *insert);
    if (const auto* merge = statement.try_as<ast::MergeStatement>())
        return bind_merge(context, *merge);
    return InheritanceBinder(context).bind_change(statement);
}

/// Fails with 21000 if `where` is null and safeupdate.enabled is on. Stored and server-generated statements are exempt.
Status check_safe_update(BindContext& context, const ast::Expr* where, std::string_view command) {
    if (where || context.symbols.is_replaying() || !context.environment.constrained_tables.empty())
        return {};
    const Result<std::string> enabled =
        context.environment.eval.setting("safeupdate.enabled", true);
    if (!enabled.ok() || *enabled != "on") return {};
    return error(SqlState::kCardinalityViolation, "{} requires a WHERE clause", command);
}

}  // namespace

Result<BoundStatement> bind_change(BindContext& context, const ast::Statement& statement) {
    if (statement.kind == ast::StatementKind::kCreateTableAs)
        return Error(SqlState::kSyntaxError, "SELECT ... INTO is not allowed here");
    if (context.recorder.is_on()) return record_change(context, statement, nullptr);
    const ast::WithClause* with = nullptr;
    switch (statement.kind) {
        case ast::StatementKind::kInsert:
            with = statement.as<ast::InsertStatement>().with;
            break;
        case ast::StatementKind::kUpdate:
            with = statement.as<ast::UpdateStatement>().with;
            TRY(check_safe_update(context, statement.as<ast::UpdateStatement>().where, "UPDATE"));
            break;
        case ast::StatementKind::kDelete:
            with = statement.as<ast::DeleteStatement>().with;
            TRY(check_safe_update(context, statement.as<ast::DeleteStatement>().where, "DELETE"));
            break;
        default:
            with = statement.as<ast::MergeStatement>().with;
            if (!with || !with->recursive) break;
            return Error(SqlState::kSyntaxError,
                         "WITH RECURSIVE is not supported for MERGE statement");
    }
    context.ctes.set_top_level_if_unset(with);
    CommonTables::Clause clause(context.ctes);
    TRY(clause.bind(with, nullptr));
    RuleBinder rules(context, statement);
    const ScopedValue of_this(context.rules, &rules);
    BoundStatement bound =
        TRY(rules.finish(TRY(bind_change_without_rules(context, statement)), with != nullptr));
    bound.plan = clause.around(std::move(bound.plan));
    return bound;
}

}  // namespace aerolith
