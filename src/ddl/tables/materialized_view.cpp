#include "catalog/descriptor_codec.h"
#include "ddl/access/authorize.h"
#include "ddl/access/maintenance_access.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/handlers.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/filled_table.h"
#include "ddl/tables/incremental_options.h"
#include "ddl/tables/stored_expressions.h"
#include "executor/context.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "parser/ast/maintenance.h"
#include "parser/parser.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {
namespace {

Result<RelationPtr> lock_view(const ast::RelationName& name, RelationLockMode mode,
                              StatementContext& context) {
    RelationPtr view = TRY(find_relation(name, context));
    if (!view->has_rows()) return wrong_object_type(view->name, "table or materialized view");
    TRY(require_maintain(*view, context));
    for (Oid locked = kInvalidOid; locked != view->oid;) {
        locked = view->oid;
        TRY(context.lock_latest(locked, mode));
        view = TRY(find_relation(name, context));
        TRY(require_maintain(*view, context));
    }
    if (view->kind != RelationKind::kMaterializedView)
        return error(SqlState::kFeatureNotSupported, "\"{}\" is not a materialized view",
                     view->name);
    return view;
}

Result<BoundStatement> prepare_view_query(const RelationDescriptor& view,
                                          StatementContext& context) {
    TRY(use_view_time_zone(view, context));
    const auto bind = [&] {
        BindEnvironment environment = context.bind_environment();
        return bind_stored_statement(*view.query, environment);
    };
    BoundStatement query = TRY(prepare_query(bind, context));
    // The query runs as the view's owner, but the caller receives its errors.
    if (context.session_role() != view.owner)
        for (const TableUse& use : query.tables) context.note_scanned(use.table);
    return query;
}

/// Runs `query` into storage that is dropped at commit, and returns a query that reads the result.
Result<BoundStatement> stage_view_rows(const RelationDescriptor& view, BoundStatement query,
                                       StatementContext& context) {
    const auto staging = std::make_shared<RelationDescriptor>(view);
    staging->indexes.clear();
    TRY(allocate_new_storage(*staging, context));
    TRY(fill_table(staging, std::move(query), context));
    drop_storage(*staging, context);
    auto scan = std::make_unique<LogicalScan>();
    scan->table = staging;
    scan->columns = numbered_row(view);
    BoundStatement staged;
    for (const ScanColumn& column : scan->columns)
        staged.fields.push_back({column.name, column.type, column.id});
    staged.next_column = static_cast<ColumnId>(view.columns.size() + 1);
    staged.plan = std::move(scan);
    return staged;
}

/// Replaces the rows like DELETE and INSERT, so that other transactions keep reading the old rows until the commit.
Status refresh_concurrently(const RelationPtr& view, bool with_data, StatementContext& context) {
    if (!view->populated)
        return Error(SqlState::kFeatureNotSupported,
                     "CONCURRENTLY cannot be used when the materialized view is not populated");
    if (!with_data)
        return Error(SqlState::kSyntaxError,
                     "CONCURRENTLY and WITH NO DATA options cannot be used together");
    const std::string name = CatalogNames{context.catalog(), {}}.relation(view->oid);
    const auto is_key = [](const IndexDescriptor& index) {
        return index.unique && index.valid && !index.predicate &&
               std::ranges::count(index.columns, 0, &IndexColumn::number) == 0;
    };
    if (std::ranges::none_of(view->indexes, is_key))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot refresh materialized view \"{}\" concurrently", name)
            .hint(
                "Create a unique index with no WHERE clause on one or more columns of the "
                "materialized view.");
    const ScopedRoleSwitch owner(view->owner, context);
    BoundStatement bound = TRY(prepare_view_query(*view, context));
    // A function or policy may read the view, and must see the old rows.
    if (!bound.routines.empty() || std::ranges::any_of(bound.tables, [&](const TableUse& use) {
            return use.table->oid == view->oid;
        }))
        bound = TRY(stage_view_rows(*view, std::move(bound), context));
    TRY(invalidate_view_state(*view, context));
    TRY(context.internal_queries().run_as_owner(*view, "DELETE FROM " + name, {}));
    TRY(fill_table(view, std::move(bound), context));
    return {};
}

}  // namespace

/// Writes the rows to new storage, so that older snapshots still see the old rows.
Result<std::string> execute_refresh(const ast::RefreshMaterializedViewStatement& statement,
                                    StatementContext& context) {
    const RelationPtr view = TRY(lock_view(
        statement.relation,
        statement.concurrently ? RelationLockMode::kExclusive : RelationLockMode::kAccessExclusive,
        context));
    TRY(require_unused(*view, "REFRESH MATERIALIZED VIEW", context));
    TRY(check_has_no_kept_rows(*view));
    if (statement.concurrently) {
        TRY(refresh_concurrently(view, statement.with_data, context));
        return std::string("REFRESH MATERIALIZED VIEW");
    }
    RelationDescriptor changed = *view;
    changed.populated = statement.with_data;
    TRY(allocate_new_storage(changed, context));
    // Until the catalog changes, a policy or function that reads the view sees the old rows.
    if (statement.with_data) {
        const ScopedRoleSwitch owner(view->owner, context);
        BoundStatement bound = TRY(prepare_view_query(*view, context));
        TRY(fill_table(std::make_shared<const RelationDescriptor>(changed), std::move(bound),
                       context));
    }
    // That code can also have changed the view, for example by a GRANT.
    const RelationPtr present = context.catalog().relation(view->oid);
    if (!present || encode_descriptor(*present) != encode_descriptor(*view))
        return error(SqlState::kObjectInUse,
                     "materialized view \"{}\" was changed by its own query", view->name);
    drop_storage(*view, context);
    TRY(context.save(changed));
    return std::string("REFRESH MATERIALIZED VIEW");
}

}  // namespace aerolith
