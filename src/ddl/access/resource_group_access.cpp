#include "ddl/access/resource_group_access.h"

#include "catalog/incremental_view.h"
#include "catalog/predefined_roles.h"
#include "catalog/resource_groups.h"
#include "catalog/statistics_descriptor.h"
#include "catalog/statistics_expressions.h"
#include "ddl/access/authorize.h"
#include "ddl/errors.h"
#include "parser/ast/setting.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// The database, or kInvalidOid for all, and the group of each assignment of a role.
using RoleGroups = std::vector<std::pair<Oid, std::string_view>>;

RoleGroups groups_of_role(const RoleDescriptor& role) {
    RoleGroups groups;
    for (const RoleSettings& entry : role.settings)
        if (const std::string_view group = resource_group_in(entry.settings); !group.empty())
            groups.emplace_back(entry.database, group);
    return groups;
}

/// Returns the session's tenant, which SET ROLE and SECURITY DEFINER do not change.
TenantId tenant_of_session(StatementContext& context) {
    const Tenant* tenant = running_tenant();
    return {tenant ? tenant->role : context.session_role(), context.database()};
}

/// Keeps a group from being dropped or renamed until the transaction ends. Returns false if it does not exist.
Result<bool> hold_resource_group(std::string_view name, StatementContext& context) {
    if (name == kDefaultResourceGroup) return true;
    const auto group = context.catalog().objects<ResourceGroupDescriptor>().find(kInvalidOid, name);
    if (!group) return false;
    Transaction& transaction = context.transaction();
    TRY(transaction.lock_object(LockClass::kObject, group->kCatalog, group->oid,
                                RelationLockMode::kAccessShare));
    // Reloading the session's catalog would hide concurrent changes of the caller's descriptor.
    TRY(context.storage().transactions().catch_up(context.cancel_token()));
    const std::string key = context.store().descriptor_key(class_of(*group), group->oid);
    const CatalogPtr newest =
        TRY(CatalogStore(transaction, context.database())
                .load(context.storage().transactions().visible(), context.catalog(), {&key, 1}));
    if (newest->objects<ResourceGroupDescriptor>().find(kInvalidOid, name)) return true;
    return error(SqlState::kUndefinedObject,
                 "resource group \"{}\" was concurrently dropped or renamed", name);
}

/// Returns whether `group` exists.
Result<bool> store_resource_group(std::string_view group, std::vector<std::string>& settings,
                                  StatementContext& context) {
    TRY(require_superuser("assign a resource group", context));
    if (group == "none") group = {};
    set_resource_group_in(settings, group);
    return group.empty() || TRY(hold_resource_group(group, context));
}

/// Returns the tenant that the change of `object` gives a background job. Its role is invalid if there is none.
/// Automatic ANALYZE counts only for statistics expressions: it reads those of indexes from the stored keys.
TenantId new_job_tenant(Oid object, const Catalog& before, const Catalog& now, Oid database) {
    const auto has_job = [](const RelationDescriptor& table) {
        return table.expiry || is_maintained_view(table);
    };
    Oid owner = kInvalidOid;
    if (const RelationPtr table = now.relation(object)) {
        const RelationPtr old = before.relation(object);
        const bool has_new_owner = old && old->owner != table->owner;
        if (has_job(*table) ? !old || has_new_owner || !has_job(*old)
                            : has_new_owner && has_statistics_expressions(object, now))
            owner = table->owner;
    } else if (const auto statistics = now.objects<StatisticsDescriptor>().find(object)) {
        if (!statistics->expressions.empty() &&
            !before.objects<StatisticsDescriptor>().find(object))
            owner = now.relation(statistics->table)->owner;
    } else if (now.databases().contains(object) && before.databases().contains(object)) {
        // The new owner takes over the jobs of pg_database_owner.
        const Oid next = now.databases().find(object)->second->owner;
        if (next != before.databases().find(object)->second->owner) return {next, object};
    }
    if (owner == kDatabaseOwnerRole) owner = now.databases().find(database)->second->owner;
    return {owner, database};
}

}  // namespace

Status assign_resource_group(std::string_view group, std::vector<std::string>& settings,
                             StatementContext& context) {
    if (TRY(store_resource_group(group, settings, context))) return {};
    return undefined_object("resource group", group).hint("Create it with CREATE RESOURCE GROUP.");
}

Status set_resource_group(const ast::SetStatement& statement, std::vector<std::string>& settings,
                          StatementContext& context) {
    if (statement.set_kind == ast::SetKind::kCurrent || statement.values.size() > 1 ||
        (!statement.values.empty() && statement.values[0].constant->text.empty()))
        return error(SqlState::kInvalidParameterValue,
                     "parameter \"{}\" takes the name of one resource group",
                     kResourceGroupSetting);
    const std::string_view group =
        statement.values.empty() ? "" : statement.values[0].constant->text;
    if (!TRY(store_resource_group(group, settings, context)))
        context.notice(Severity::kWarning,
                       fmt::format("resource group \"{}\" does not exist: the assignment has no "
                                   "effect until it is created",
                                   group));
    return {};
}

Status inherit_resource_group(std::vector<std::string>& settings, StatementContext& context) {
    if (is_superuser(context)) return {};
    const std::string_view group = resource_group_of(tenant_of_session(context), context.catalog());
    if (group == kDefaultResourceGroup) return {};
    set_resource_group_in(settings, group);
    TRY(hold_resource_group(group, context));
    return {};
}

Status check_same_resource_group(const RoleDescriptor& role, std::string_view action,
                                 StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const TenantId tenant = tenant_of_session(context);
    const RoleDescriptor* self = catalog.role(tenant.role);
    if (!self || self->superuser || is_superuser(context)) return {};
    const std::string_view current = resource_group_of(tenant, catalog);
    RoleGroups own = groups_of_role(*self);
    const RoleGroups other = groups_of_role(role);
    // The privileges of a predefined role can overcome any group, also that of the database.
    if (!role.superuser && role.oid >= kFirstUserOid && other == own) return {};
    if (other == RoleGroups{{kInvalidOid, current}}) return {};
    own.emplace_back(tenant.database, current);
    for (const auto& [database, name] : own) {
        const auto group = catalog.objects<ResourceGroupDescriptor>().find(kInvalidOid, name);
        if (!group || group->options.empty()) continue;
        return error(SqlState::kInsufficientPrivilege, "permission denied to {} role \"{}\"",
                     action, role.name)
            .detail(fmt::format("Role \"{}\" is limited by resource group \"{}\", and role \"{}\" "
                                "is not assigned in the same way.",
                                self->name, name, role.name))
            .hint(
                "Ask a superuser to do this, or to assign both roles to the same resource group.");
    }
    return {};
}

Status check_job_owners(std::span<const Oid> changed, const Catalog& before,
                        StatementContext& context) {
    const Catalog& catalog = context.catalog();
    for (const Oid object : changed) {
        const TenantId job = new_job_tenant(object, before, catalog, context.database());
        const RoleDescriptor* owner = catalog.role(job.role);
        if (!owner) continue;
        // Unlike a login, the job cannot leave its database.
        if (owner->superuser || resource_group_of(job, catalog) !=
                                    resource_group_of(tenant_of_session(context), catalog))
            TRY(check_same_resource_group(*owner, "run a background job as", context));
    }
    return {};
}

}  // namespace aerolith
