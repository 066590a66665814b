#include "catalog/object_lookup.h"
#include "catalog/property_graph.h"
#include "catalog/tree_owners.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/dependency_lock.h"
#include "ddl/extensions/membership.h"
#include "ddl/handlers.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "ddl/tables/relation_oids.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/stored_type.h"
#include "ddl/tables/view_options.h"
#include "functions/text/text_functions.h"
#include "parser/ast/create_table.h"
#include "parser/ast/create_view.h"
#include "planner/bind/binder.h"
#include "planner/bind/collation/keys.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Replacing a view may only add columns at the end.
Status check_replaceable(const RelationDescriptor& old, const RelationDescriptor& view,
                         const Catalog& catalog) {
    if (view.columns.size() < old.columns.size())
        return Error(SqlState::kInvalidTableDefinition, "cannot drop columns from view");
    for (std::size_t i = 0; i < old.columns.size(); ++i) {
        if (old.columns[i].name != view.columns[i].name) {
            return error(SqlState::kInvalidTableDefinition,
                         "cannot change name of view column \"{}\" to \"{}\"", old.columns[i].name,
                         view.columns[i].name)
                .hint(
                    "Use ALTER VIEW ... RENAME COLUMN ... to change name of view column instead.");
        }
        if (old.columns[i].type != view.columns[i].type) {
            return error(SqlState::kInvalidTableDefinition,
                         "cannot change data type of view column \"{}\" from {} to {}",
                         old.columns[i].name, format_type(old.columns[i].type),
                         format_type(view.columns[i].type));
        }
        const auto collation = [&](const RelationDescriptor& of) {
            const char* of_type = of.columns[i].type.oid == type_oid::kName ? "C" : "default";
            return of.columns[i].collation.empty() ? of_type : of.columns[i].collation;
        };
        if (collation(old) != collation(view))
            return error(SqlState::kInvalidTableDefinition,
                         "cannot change collation of view column \"{}\" from \"{}\" to \"{}\"",
                         old.columns[i].name, collation_head(collation(old), catalog).name,
                         collation_head(collation(view), catalog).name);
    }
    return {};
}

/// A stored query depends on the labels and properties of a graph, which the columns of its view do not represent.
Status check_graph_has_no_readers(const RelationDescriptor& graph, StatementContext& context) {
    // Finds the readers that were created during the wait for the lock. A concurrent change of the graph still conflicts.
    const std::uint64_t read_at = context.catalog().read_at();
    TRY(lock_for_dependency(graph.oid, true, context));
    TRY(context.refresh_catalog());
    context.store().set_read_at(read_at);
    std::string_view reader;
    for (const auto& [oid, relation] : context.catalog().relations())
        for (const OwnedTree& owned : trees_of(*relation))
            if (depends_on(owned.tree, {graph.oid})) reader = owned.name;
    for (const auto& [oid, routine] : context.catalog().routines())
        for (const StoredTree& tree : routine->descriptor.statements)
            if (depends_on(tree, {graph.oid})) reader = routine->descriptor.name;
    if (reader.empty()) return {};
    return error(SqlState::kDependentObjectsStillExist,
                 "cannot replace property graph \"{}\" because \"{}\" depends on it", graph.name,
                 reader)
        .hint("Drop the dependent object first, and create it again afterwards.");
}

/// A view that reads a temporary relation is temporary too.
Result<bool> is_temporary(const ast::CreateViewStatement& statement, const BoundStatement& bound,
                          StatementContext& context) {
    if (statement.persistence == ast::Persistence::kTemporary) return true;
    const bool reads_temporary =
        std::ranges::any_of(bound.tables, [](const TableUse& use) { return use.table->temporary; });
    if (reads_temporary)
        context.notice(Severity::kNotice, "view \"{}\" will be a temporary view",
                       statement.view.name);
    return reads_temporary;
}

/// Rewrites CREATE RECURSIVE VIEW as a view over a recursive CTE of the same name.
Result<std::string> create_recursive_view(ast::CreateViewStatement statement,
                                          StatementContext& context) {
    if (statement.columns.empty())
        return Error(SqlState::kSyntaxError, "CREATE RECURSIVE VIEW requires a column list");
    std::string columns;
    for (const ast::Identifier& column : statement.columns)
        columns += (columns.empty() ? "" : ", ") + quoted_name(column.name);
    const std::string text =
        fmt::format("WITH RECURSIVE {0}({1}) AS ({2}) SELECT {1} FROM {0}",
                    quoted_name(statement.view.name), columns, statement.query_text);
    const std::vector<RawStatement> parsed = TRY(Parser().parse(text));
    statement.query = &parsed.front().statement->as<ast::SelectStatement>();
    statement.recursive = false;
    Result<std::string> tag = execute_create_view(statement, context);
    if (!tag.ok()) return without_position(tag.take_error());
    return tag;
}

}  // namespace

Result<std::string> execute_create_view(const ast::CreateViewStatement& statement,
                                        StatementContext& context) {
    if (statement.recursive) return create_recursive_view(statement, context);

    if (statement.query->as<ast::SelectStatement>().into)
        return Error(SqlState::kFeatureNotSupported, "views must not contain SELECT INTO");
    if (const ast::WithClause* with = statement.query->as<ast::SelectStatement>().with) {
        for (const ast::CommonTableExpr& item : with->expressions) {
            if (item.query->kind == ast::StatementKind::kSelect) continue;
            return Error(SqlState::kFeatureNotSupported,
                         "views must not contain data-modifying statements in WITH");
        }
    }
    const BoundStatement bound = TRY(bind_and_lock(
        [&] {
            BindEnvironment environment = context.bind_environment(BindPurpose::kDescribe);
            return bind_statement(*statement.query, environment, {});
        },
        context));
    RelationDescriptor view;
    view.temporary = TRY(is_temporary(statement, bound, context));
    view.schema = TRY(creation_schema(
        statement.view,
        view.temporary ? ast::Persistence::kTemporary : ast::Persistence::kPermanent, context));
    view.temporary = context.catalog().schema(view.schema)->name == context.temporary_schema_name();
    view.name = statement.view.name;
    view.kind = RelationKind::kView;
    view.owner = context.current_role();
    view.acl = initial_acl(AclKind::kTable, view.owner, view.schema, context);
    if (statement.columns.size() > bound.fields.size())
        return Error(SqlState::kSyntaxError,
                     "CREATE VIEW specifies more column names than columns");
    for (std::size_t i = 0; i < bound.fields.size(); ++i) {
        ColumnDescriptor column;
        column.number = view.next_column++;
        column.name = i < statement.columns.size() ? std::string(statement.columns[i].name)
                                                   : bound.fields[i].name;
        column.type = bound.fields[i].type;
        column.collation = bound.fields[i].collation;
        if (column.collation == kIndeterminateCollation)
            return error(SqlState::kIndeterminateCollation,
                         "could not determine which collation to use for view column \"{}\"",
                         column.name)
                .hint("Use the COLLATE clause to set the collation explicitly.");
        if (view.find_column(column.name)) return repeated_column(column.name);
        view.columns.push_back(std::move(column));
    }
    view.query =
        TRY(define_query(statement.query->as<ast::SelectStatement>(), context.bind_environment()));
    if (statement.check_option != ast::ViewCheckOption::kNone)
        view.options = {statement.check_option == ast::ViewCheckOption::kLocal
                            ? "check_option=local"
                            : "check_option=cascaded"};
    TRY(change_view_options(view, statement.options, false, context));
    // The clause follows the WITH list in the statement, and so it does in pg_class.reloptions.
    if (statement.check_option != ast::ViewCheckOption::kNone)
        std::ranges::rotate(view.options, view.options.begin() + 1);
    RelationPtr existing = context.catalog().find_relation(view.schema, view.name);
    if (existing && statement.replace) {
        if (existing->kind != RelationKind::kView) return wrong_object_type(view.name, "view");
        TRY(require_owner(*existing, context));
        TRY(check_script_may_reuse(existing->oid, context));
        TRY(check_replaceable(*existing, view, context.catalog()));
        std::ranges::copy(existing->columns, view.columns.begin());
        view.triggers = existing->triggers;
        view.rules = existing->rules;
        view.owner = existing->owner;
        view.acl = existing->acl;
        view.comment = existing->comment;
        view.oid = existing->oid;
        view.row_type = existing->row_type;
        view.row_array = existing->row_array;
        TRY(context.transaction().lock_relation(view.oid, RelationLockMode::kAccessExclusive));
        if (TRY(decode_property_graph(*existing))) TRY(check_graph_has_no_readers(view, context));
    } else {
        TRY(allocate_relation_oids(view, context));
        TRY(claim_relation_name(view.schema, view.name, view.oid, context));
    }
    TRY(context.save(view));
    if (existing && column_blocking_reshape(view.row_type, context.catalog()).empty())
        TRY(reshape_stored_values(view.row_type, existing->columns, view.columns, context));
    return std::string("CREATE VIEW");
}

}  // namespace aerolith
