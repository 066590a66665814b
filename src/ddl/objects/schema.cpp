#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/extensions/membership.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "functions/text/text_functions.h"
#include "parser/ast/all.h"

namespace aerolith {
namespace {

/// Returns the schema that qualifies the element's target relation, or an empty string if unqualified.
std::string_view schema_of_element(const ast::Statement& element) {
    if (const auto* sequence = element.try_as<ast::CreateSequenceStatement>())
        return sequence->sequence.schema;
    if (const auto* table = element.try_as<ast::CreateTableStatement>())
        return table->relation.schema;
    if (const auto* view = element.try_as<ast::CreateViewStatement>()) return view->view.schema;
    if (const auto* index = element.try_as<ast::CreateIndexStatement>())
        return index->relation.schema;
    if (const auto* trigger = element.try_as<ast::CreateTriggerStatement>())
        return trigger->table.schema;
    return {};
}

/// Runs the elements ordered by kind, so that each runs after the objects it refers to exist.
Status run_elements(ast::List<const ast::Statement*> elements, StatementContext& context) {
    using enum ast::StatementKind;
    constexpr ast::StatementKind kOrder[] = {kCreateSequence, kCreateTable,   kCreateView,
                                             kCreateIndex,    kCreateTrigger, kGrant};
    for (const ast::Statement* element : elements)
        if (std::ranges::count(kOrder, element->kind) == 0)
            return not_supported("this statement inside CREATE SCHEMA", element->location);
    for (ast::StatementKind kind : kOrder)
        for (const ast::Statement* element : elements)
            if (element->kind == kind) TRY(find_utility(kind)(*element, context));
    return {};
}

Status make_elements(ast::List<const ast::Statement*> elements, const SchemaDescriptor& schema,
                     StatementContext& context) {
    std::optional<ScopedRoleSwitch> owner;
    if (schema.owner != context.current_role())
        owner.emplace(
            schema.owner, context,
            context.role_restriction().empty() ? kDefinerFunction : context.role_restriction(),
            ScopedRoleSwitch::SearchPath::kKept);
    for (const ast::Statement* element : elements)
        if (const std::string_view said = schema_of_element(*element);
            !said.empty() && said != schema.name)
            return error(SqlState::kInvalidSchemaDefinition,
                         "CREATE specifies a schema ({}) different from the one being created ({})",
                         said, schema.name);
    EvalContext& eval = context.eval();
    const std::string path = TRY(eval.setting("search_path", false));
    TRY(eval.set_setting("search_path",
                         quoted_name(schema.name) + (path.empty() ? "" : ", " + path), true));
    Status made = run_elements(elements, context);
    TRY(eval.set_setting("search_path", path, true));
    return made;
}

}  // namespace

Result<std::string> execute_create_schema(const ast::CreateSchemaStatement& statement,
                                          StatementContext& context) {
    if (statement.if_not_exists && !statement.elements.empty())
        return Error(SqlState::kFeatureNotSupported,
                     "CREATE SCHEMA IF NOT EXISTS cannot include schema elements");
    SchemaDescriptor schema;
    schema.owner = context.current_role();
    if (statement.owner) schema.owner = TRY(role_of(*statement.owner, context))->oid;
    TRY(require_create_in_database(context));
    const RoleDescriptor* owner = context.catalog().role(schema.owner);
    TRY(require_may_become(*owner, context));
    schema.acl = initial_acl(AclKind::kSchema, schema.owner, kInvalidOid, context);
    schema.name = statement.name.empty() ? owner->name : std::string(statement.name);
    if (schema.name.starts_with("pg_")) {
        return error(SqlState::kReservedName, "unacceptable schema name \"{}\"", schema.name)
            .detail("The prefix \"pg_\" is reserved for system schemas.");
    }
    if (context.catalog().find_schema(schema.name)) {
        if (!statement.if_not_exists)
            return error(SqlState::kDuplicateSchema, "schema \"{}\" already exists", schema.name);
        TRY(check_script_may_reuse(context.catalog().find_schema(schema.name)->oid, context));
        context.notice(Severity::kNotice, "schema \"{}\" already exists, skipping", schema.name);
        return std::string("CREATE SCHEMA");
    }
    schema.oid = TRY(context.new_oid());
    if (!TRY(context.store().claim_name(ObjectClass::kSchema, kInvalidOid, schema.name,
                                        schema.oid))) {
        return error(SqlState::kDuplicateSchema, "schema \"{}\" already exists", schema.name);
    }
    TRY(context.save(schema));
    if (!statement.elements.empty()) TRY(make_elements(statement.elements, schema, context));
    return std::string("CREATE SCHEMA");
}

}  // namespace aerolith
