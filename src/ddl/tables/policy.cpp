#include "parser/ast/policy.h"

#include "catalog/column_masks.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/version_columns.h"
#include "planner/bind/masks/mask_value.h"

namespace aerolith {
namespace {

/// Returns the policy's roles. An empty list means PUBLIC.
Result<std::vector<Oid>> roles_of(const ast::PolicyStatement& statement,
                                  StatementContext& context) {
    std::vector<Oid> roles;
    for (const ast::RoleSpec& spec : statement.roles) {
        if (spec.type == ast::RoleSpec::Type::kPublic) {
            if (statement.roles.size() > 1) {
                context.notice({.severity = Severity::kWarning,
                                .state = SqlState::kSuccessfulCompletion,
                                .message = "ignoring specified roles other than PUBLIC",
                                .hint = "All roles are members of the PUBLIC role."});
            }
            return std::vector<Oid>();
        }
        roles.push_back(TRY(role_of(spec, context))->oid);
    }
    return roles;
}

Status check_conditions(const ast::PolicyStatement& statement, char command) {
    const bool reads = command == 'r' || command == 'd';
    if (reads && statement.writable)
        return statement.is_new ? Error(SqlState::kSyntaxError,
                                        "WITH CHECK cannot be applied to SELECT or DELETE")
                                : Error(SqlState::kSyntaxError,
                                        "only USING expression allowed for SELECT, DELETE");
    if (command == 'a' && statement.visible)
        return Error(SqlState::kSyntaxError, "only WITH CHECK expression allowed for INSERT");
    return {};
}

Status set_conditions(const ast::PolicyStatement& statement, const RelationDescriptor& table,
                      PolicyDescriptor& policy, StatementContext& context) {
    for (auto [syntax, tree] : {std::pair(statement.visible, &policy.visible),
                                std::pair(statement.writable, &policy.writable)})
        if (syntax) {
            *tree = TRY(define_expression(*syntax, BoundTree::Kind::kPolicy, &table,
                                          context.bind_environment()));
            warn_of_version_columns(**tree, context);
        }
    return {};
}

/// Makes `policy` a column mask if its USING expression is a call of aerolith.mask().
Status recognize_mask(const ast::PolicyStatement& statement, const RelationDescriptor& table,
                      PolicyDescriptor& policy, StatementContext& context) {
    const bool is_mask = statement.visible
                             ? TRY(define_mask(*policy.visible, table, context.bind_environment()))
                             : policy.command == kMaskCommand;
    if (!statement.is_new && is_mask != (policy.command == kMaskCommand))
        return error(SqlState::kInvalidObjectDefinition,
                     "cannot change policy \"{}\" between a mask and a row-level security policy",
                     policy.name);
    if (statement.writable &&
        (is_mask || TRY(define_mask(*policy.writable, table, context.bind_environment()))))
        return Error(SqlState::kInvalidObjectDefinition, "WITH CHECK cannot be applied to a mask");
    if (!is_mask || !statement.visible) return {};
    if (statement.is_new && policy.command != '*' && policy.command != 'r')
        return Error(SqlState::kInvalidObjectDefinition,
                     "a mask cannot be limited to UPDATE or DELETE");
    policy.command = kMaskCommand;
    policy.permissive = false;
    return {};
}

}  // namespace

Result<std::string> execute_policy(const ast::PolicyStatement& statement,
                                   StatementContext& context) {
    const RelationPtr relation = TRY(find_relation(statement.table, context));
    TRY(require_owner(*relation, context));
    const RelationPtr table =
        TRY(lock_table(statement.table, RelationLockMode::kAccessExclusive, context));
    RelationDescriptor changed = *table;
    auto policy = std::ranges::find(changed.policies, statement.name, &PolicyDescriptor::name);
    const bool exists = policy != changed.policies.end();
    if (statement.is_new == exists)
        return error(exists ? SqlState::kDuplicateObject : SqlState::kUndefinedObject,
                     "policy \"{}\" for table \"{}\" {}", statement.name, table->name,
                     exists ? "already exists" : "does not exist");
    if (statement.is_new) {
        PolicyDescriptor made;
        made.oid = TRY(context.new_oid());
        made.name = statement.name;
        made.command = statement.command;
        made.permissive = statement.permissive;
        policy = changed.policies.insert(changed.policies.end(), std::move(made));
    }
    TRY(check_conditions(statement, policy->command));
    if (!statement.roles.empty()) policy->roles = TRY(roles_of(statement, context));
    TRY(set_conditions(statement, *table, *policy, context));
    TRY(recognize_mask(statement, *table, *policy, context));
    std::ranges::sort(changed.policies, {}, &PolicyDescriptor::name);
    TRY(context.save(changed));
    return std::string(statement.is_new ? "CREATE POLICY" : "ALTER POLICY");
}

/// ENABLE, DISABLE, FORCE and NO FORCE ROW LEVEL SECURITY
Status TableAlteration::set_row_security(const ast::AlterTableCommand& command) {
    using Kind = ast::AlterTableKind;
    RelationDescriptor changed = *table_;
    const bool on =
        command.kind == Kind::kEnableRowSecurity || command.kind == Kind::kForceRowSecurity;
    const bool forces =
        command.kind == Kind::kForceRowSecurity || command.kind == Kind::kNoForceRowSecurity;
    (forces ? changed.forces_row_security : changed.row_security) = on;
    return save(changed);
}

}  // namespace aerolith
