#include "ddl/tables/materialized_view.h"

#include "catalog/descriptor_codec.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/handlers.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "ddl/tables/filled_table.h"
#include "ddl/tables/stored_expressions.h"
#include "parser/ast/maintenance.h"
#include "parser/parser.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {
namespace {

Status check_query(const ast::CreateTableAsStatement& statement, const BoundStatement& bound) {
    if (statement.into->persistence == ast::Persistence::kUnlogged)
        return Error(SqlState::kFeatureNotSupported, "materialized views cannot be unlogged");
    if (const ast::WithClause* with = statement.query->as<ast::SelectStatement>().with) {
        for (const ast::CommonTableExpr& item : with->expressions) {
            if (item.query->kind == ast::StatementKind::kSelect) continue;
            return Error(SqlState::kFeatureNotSupported,
                         "materialized views must not use data-modifying statements in WITH");
        }
    }
    if (std::ranges::any_of(bound.tables, [](const TableUse& use) { return use.table->temporary; }))
        return Error(SqlState::kFeatureNotSupported,
                     "materialized views must not use temporary tables or views");
    return {};
}

Result<RelationPtr> lock_view(const ast::RelationName& name, StatementContext& context) {
    RelationPtr view = TRY(find_relation(name, context));
    if (!view->has_rows())
        return error(SqlState::kWrongObjectType, "\"{}\" is not a table or materialized view",
                     view->name);
    TRY(require_owner(*view, context));
    TRY(context.transaction().lock_relation(view->oid, RelationLockMode::kAccessExclusive));
    TRY(context.refresh_catalog());
    view = TRY(find_relation(name, context));
    if (view->kind != RelationKind::kMaterializedView)
        return error(SqlState::kFeatureNotSupported, "\"{}\" is not a materialized view",
                     view->name);
    return view;
}

}  // namespace

Status make_materialized_view(RelationDescriptor& table,
                              const ast::CreateTableAsStatement& statement,
                              const BoundStatement& bound, StatementContext& context) {
    TRY(check_query(statement, bound));
    table.kind = RelationKind::kMaterializedView;
    table.query =
        TRY(define_query(statement.query->as<ast::SelectStatement>(), context.bind_environment()));
    table.populated = statement.into->with_data;
    return {};
}

/// Writes the rows to new storage, so that older snapshots still see the old rows.
Result<std::string> execute_refresh(const ast::Statement& syntax, StatementContext& context) {
    const auto& statement = syntax.as<ast::RefreshMaterializedViewStatement>();
    if (statement.concurrently) return not_supported("REFRESH MATERIALIZED VIEW CONCURRENTLY");
    const RelationPtr view = TRY(lock_view(statement.relation, context));
    TRY(require_unused(*view, "REFRESH MATERIALIZED VIEW", context));
    RelationDescriptor changed = *view;
    changed.populated = statement.with_data;
    TRY(allocate_new_storage(changed, context));
    // Until the catalog changes, a policy or function that reads the view sees the old rows.
    if (statement.with_data) {
        const ScopedRoleSwitch owner(view->owner, context);
        BoundStatement bound = TRY(prepare_query(
            [&] {
                BindEnvironment environment = context.bind_environment();
                return bind_stored_statement(*view->query, environment);
            },
            context));
        TRY(fill_table(std::make_shared<const RelationDescriptor>(changed), std::move(bound),
                       context));
    }
    // That code can also have changed the view, for example by a GRANT.
    const RelationPtr present = context.catalog().relation(view->oid);
    if (!present || encode_descriptor(*present) != encode_descriptor(*view))
        return error(SqlState::kObjectInUse,
                     "materialized view \"{}\" was changed by its own query", view->name);
    drop_storage(*view, context);
    TRY(context.store().put(changed));
    TRY(context.catalog_changed());
    return std::string("REFRESH MATERIALIZED VIEW");
}

}  // namespace aerolith
