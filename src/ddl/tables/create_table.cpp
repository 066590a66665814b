#include "ddl/access/default_privileges.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/extensions/membership.h"
#include "ddl/handlers.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "ddl/objects/access_method.h"
#include "ddl/objects/foreign_data.h"
#include "ddl/objects/tablespace.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/sharding/sharding.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/expiry_options.h"
#include "ddl/tables/filled_table.h"
#include "ddl/tables/incremental_options.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/relation_oids.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/table_like.h"
#include "ddl/tables/time_partitioning.h"
#include "ddl/tables/typed_table.h"
#include "planner/bind/collation/keys.h"
#include "planner/bind/stored/define.h"
#include "planner/bind/variables.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Status refuse_unsupported(const ast::CreateTableStatement& statement) {
    if (statement.partition_by && !statement.inherits.empty())
        return Error(SqlState::kInvalidObjectDefinition,
                     "cannot create partitioned table as inheritance child");
    if (statement.partition_by && !statement.access_method.empty() &&
        statement.access_method != "heap")
        return Error(SqlState::kFeatureNotSupported,
                     "specifying a table access method is not supported on a partitioned table");
    if (statement.partition_by && statement.persistence == ast::Persistence::kUnlogged)
        return Error(SqlState::kFeatureNotSupported, "partitioned tables cannot be unlogged");
    return statement.bound ? check_column_options(statement) : Status();
}

Status set_persistence(RelationDescriptor& table, ast::Persistence persistence,
                       ast::OnCommit on_commit) {
    if (table.temporary && persistence == ast::Persistence::kUnlogged)
        return Error(SqlState::kInvalidTableDefinition,
                     "only temporary relations may be created in temporary schemas");
    table.unlogged = persistence == ast::Persistence::kUnlogged;
    if (on_commit != ast::OnCommit::kNone && !table.temporary)
        return Error(SqlState::kInvalidTableDefinition,
                     "ON COMMIT can only be used on temporary tables");
    if (on_commit == ast::OnCommit::kDeleteRows) table.on_commit = 'd';
    if (on_commit == ast::OnCommit::kDrop) table.on_commit = 'c';
    return {};
}

Result<RelationDescriptor> new_table(const ast::RelationName& name, Oid schema,
                                     StatementContext& context) {
    RelationDescriptor table;
    table.schema = schema;
    const SchemaDescriptor* home = context.catalog().schema(schema);
    table.temporary = home && home->name == context.temporary_schema_name();
    table.name = name.name;
    table.owner = context.current_role();
    table.acl = initial_acl(AclKind::kTable, table.owner, table.schema, context);
    TRY(allocate_relation_oids(table, context));
    if (table.temporary) context.store().make_private(table.oid);
    table.storage = TRY(new_storage_id(table, context));
    return table;
}

/// Turns `table`, whose columns are already defined, into a materialized view. `bound` is the statement's bound query.
Status make_materialized_view(RelationDescriptor& table,
                              const ast::CreateTableAsStatement& statement,
                              const BoundStatement& bound, StatementContext& context) {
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
    table.kind = RelationKind::kMaterializedView;
    table.query =
        TRY(define_query(statement.query->as<ast::SelectStatement>(), context.bind_environment()));
    // In TimescaleDB, a continuous aggregate WITH NO DATA can be read, and is filled later.
    table.populated = statement.into->with_data ||
                      std::ranges::any_of(statement.into->options, is_continuous_option);
    return {};
}

/// Returns true if the relation exists and IF NOT EXISTS was specified.
Result<bool> exists_already(const ast::RelationName& name, Oid schema, bool if_not_exists,
                            StatementContext& context) {
    if (!context.catalog().find_relation(schema, name.name) &&
        !context.catalog().find_index(schema, name.name).index)
        return false;
    if (!if_not_exists)
        return error(SqlState::kDuplicateTable, "relation \"{}\" already exists", name.name);
    if (const RelationPtr existing = context.catalog().find_relation(schema, name.name))
        TRY(check_script_may_reuse(existing->oid, context));
    context.notice({.severity = Severity::kNotice,
                    .state = SqlState::kDuplicateTable,
                    .message = fmt::format("relation \"{}\" already exists, skipping", name.name)});
    return true;
}

}  // namespace

Result<std::string> execute_create_table(const ast::CreateTableStatement& statement,
                                         StatementContext& context) {
    const bool is_foreign = !statement.server.empty();
    const std::string tag = is_foreign ? "CREATE FOREIGN TABLE" : "CREATE TABLE";
    TRY(refuse_unsupported(statement));
    std::vector<std::string> parameters = TRY(table_storage(
        {statement.options, statement.tablespace, statement.access_method, statement.persistence},
        context));
    Oid schema = TRY(creation_schema(statement.relation, statement.persistence, context));
    if (TRY(exists_already(statement.relation, schema, statement.if_not_exists, context)))
        return tag;
    RelationDescriptor table = TRY(new_table(statement.relation, schema, context));
    TRY(set_persistence(table, statement.persistence, statement.on_commit));
    if (is_foreign) table.kind = RelationKind::kForeignTable;
    table.sharding = TRY(table_sharding(statement.options, table.temporary, context));
    TRY(choose_replica_placement(statement.options, table, context));
    TRY(claim_relation_name(table.schema, table.name, table.oid, context));
    table.options = std::move(parameters);
    TableBuilder builder(table, context);
    ChildTableBuilder child(table, context);
    for (const ast::RelationName& parent : statement.inherits) TRY(child.add_parent(parent));
    if (statement.bound) TRY(child.become_partition(statement.partition_of, *statement.bound));
    if (statement.bound && table.parents[0] == context.growing_table())
        adopt_parent_storage(table, *context.catalog().relation(table.parents[0]));
    if (statement.bound && statement.tablespace.empty())
        table.tablespace = context.catalog().relation(table.parents[0])->tablespace;
    if (!is_foreign && !table.tablespace)
        table.tablespace = TRY(
            initial_tablespace(statement.tablespace, statement.partition_by != nullptr, context));
    if (!is_foreign && !statement.partition_by)
        table.access_method = TRY(table_access_method(statement.access_method, context));
    if (statement.partition_by) table.partition_key.emplace();  // completed once the columns exist
    if (statement.of_type) TRY(make_typed_table(table, builder, statement, context));
    std::vector<TableLike> models;
    for (const ast::TableElement& element : statement.elements) {
        if (element.column) TRY(builder.add_column(*element.column));
        if (element.like.name.empty()) continue;
        models.push_back(TRY(TableLike::find(element, table, context)));
        TRY(models.back().add_columns(builder));
    }
    TRY(child.complete_columns(builder.null_defaults()));
    TRY(builder.finish_columns());
    const auto add_constraints = [&](bool foreign_keys) -> Status {
        for (const ast::TableElement& element : statement.elements) {
            if (element.constraint &&
                (element.constraint->kind == ast::ConstraintKind::kForeignKey) == foreign_keys)
                TRY(builder.add_constraint(*element.constraint));
        }
        return {};
    };
    TRY(add_constraints(false));
    for (TableLike& model : models) TRY(model.add_constraints(builder));
    TRY(inherit_constraints(table, context));
    TRY(complete_not_null(table, context));
    TRY(builder.finish_references());
    TRY(add_constraints(true));
    if (statement.partition_by) TRY(set_partition_key(table, *statement.partition_by, context));
    if (statement.bound) TRY(inherit_partition_objects(table, true, context));
    TRY(check_partitioned(table, context.catalog()));
    builder.place_rows();
    TRY(adopt_colocation(table, context));
    TRY(check_hash_columns(table));
    if (is_foreign) TRY(make_foreign_table(table, statement, context));
    TRY(change_expiry(statement.options, false, table, context));
    TRY(change_incremental_options(statement.options, table, context));
    TRY(check_time_options(table));
    TRY(ensure_overflow_storage(table, context));
    TRY(context.save(table));
    for (TableLike& model : models) TRY(model.add_statistics());
    if (!is_foreign) TRY(create_table_shards(table, context.catalog(), context));
    return tag;
}

Result<std::string> execute_create_table_as(const ast::CreateTableAsStatement& statement,
                                            StatementContext& context) {
    // The session replaces EXECUTE with the prepared query, but only at the top level.
    if (statement.query->kind != ast::StatementKind::kSelect)
        return not_supported("EXECUTE in this statement");
    const std::string tag =
        statement.materialized_view ? "CREATE MATERIALIZED VIEW" : "CREATE TABLE AS";
    const ast::IntoClause& into = *statement.into;
    std::vector<std::string> parameters = TRY(table_storage(
        {into.options, into.tablespace, into.access_method, into.persistence}, context));
    Oid schema = TRY(creation_schema(into.relation, into.persistence, context));
    if (TRY(exists_already(into.relation, schema, statement.if_not_exists, context))) return tag;
    const auto bind = [&] {
        BindEnvironment environment = context.bind_environment();
        if (!statement.materialized_view) environment.as_of_mode = AsOfMode::kQueries;
        if (statement.materialized_view && !into.with_data)
            environment.purpose = BindPurpose::kDescribe;
        const bool has_parameters = environment.variables && !statement.materialized_view;
        return bind_statement(
            *statement.query, environment,
            has_parameters ? environment.variables->parameter_types() : std::vector<Oid>());
    };
    BoundStatement bound =
        TRY(into.with_data ? prepare_query(bind, context) : bind_and_lock(bind, context));
    RelationDescriptor table = TRY(new_table(into.relation, schema, context));
    TRY(set_persistence(table, into.persistence, into.on_commit));
    table.tablespace = TRY(choose_tablespace(into.tablespace, context));
    table.access_method = TRY(table_access_method(into.access_method, context));
    table.sharding = TRY(table_sharding(into.options, table.temporary, context));
    TRY(choose_replica_placement(into.options, table, context));
    table.options = std::move(parameters);
    if (into.columns.size() > bound.fields.size())
        return Error(SqlState::kSyntaxError, "too many column names were specified");
    TableBuilder builder(table, context);
    for (std::size_t i = 0; i < bound.fields.size(); ++i) {
        const ResultField& field = bound.fields[i];
        const std::string name(i < into.columns.size() ? into.columns[i].name : field.name);
        if (field.collation == kIndeterminateCollation)
            return error(SqlState::kIndeterminateCollation,
                         "no collation was derived for column \"{}\" with collatable type {}", name,
                         format_type({field.type.oid}))
                .hint("Use the COLLATE clause to set the collation explicitly.");
        TRY(builder.place_column({0, name, field.type}))->collation = field.collation;
    }
    if (statement.materialized_view) TRY(make_materialized_view(table, statement, bound, context));
    TRY(claim_relation_name(table.schema, table.name, table.oid, context));
    TRY(adopt_colocation(table, context));
    TRY(change_expiry(into.options, false, table, context));
    TRY(change_incremental_options(into.options, table, context));
    TRY(check_time_options(table));
    TRY(ensure_overflow_storage(table, context));
    TRY(context.save(table));
    TRY(create_table_shards(table, context.catalog(), context));
    if (!into.with_data) return tag;
    const RelationPtr made = context.catalog().relation(table.oid);
    // A function in the query must not alter or drop the table while it is being filled.
    TRY(require_unused(*made, tag, context));
    std::optional<ScopedRoleSwitch> restricted;  // as in REFRESH, so that both fail alike
    if (statement.materialized_view) restricted.emplace(made->owner, context);
    TRY(use_view_time_zone(*made, context));
    return fmt::format("SELECT {}", TRY(fill_table(made, std::move(bound), context)));
}

}  // namespace aerolith
