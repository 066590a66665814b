#include "ddl/objects/stored_settings.h"

#include "catalog/global_settings.h"
#include "catalog/resource_groups.h"
#include "common/wait_event.h"
#include "ddl/access/authorize.h"
#include "ddl/access/membership_dump.h"
#include "ddl/access/resource_group_access.h"
#include "ddl/access/role_privileges.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/resource_group.h"
#include "parser/ast/database.h"
#include "parser/ast/role.h"

namespace aerolith {
namespace {

Status store_role_setting(RoleDescriptor role, Oid database, const ast::SetStatement& set,
                          StatementContext& context) {
    auto entry = std::ranges::lower_bound(role.settings, database, {}, &RoleSettings::database);
    if (entry == role.settings.end() || entry->database != database)
        entry = role.settings.insert(entry, {database, {}});
    TRY(change_session_defaults(entry->settings, set, context));
    if (entry->settings.empty()) role.settings.erase(entry);
    return context.save(role);
}

/// ALTER ROLE ALL
Status set_for_all(const ast::AlterRoleSetStatement& statement, StatementContext& context) {
    if (statement.database.empty()) {
        TRY(require_superuser("alter settings globally", context));
        if (statement.set->name == kResourceGroupSetting)
            return not_supported("assigning all roles to a resource group")
                .hint("Use ALTER RESOURCE GROUP default SET (...).");
        return store_role_setting(*context.catalog().role(kBootstrapRole), kGlobalSettings,
                                  *statement.set, context);
    }
    ast::AlterDatabaseStatement alter;
    alter.name = statement.database;
    alter.set = statement.set;
    TRY(execute_alter_database(alter, context));
    return {};
}

Status set_for_role(const ast::AlterRoleSetStatement& statement, StatementContext& context) {
    RoleDescriptor role = *TRY(role_of(statement.role, context));
    TRY(check_may_alter(role, {}, context));
    if (const ast::SetStatement& set = *statement.set;
        set.name == kMembershipsSetting && statement.database.empty()) {
        if (set.set_kind == ast::SetKind::kReset) return {};  // nothing is stored
        if (set.values.size() == 1)
            return restore_memberships(set.values[0].constant->text, context);
    }
    if (const ast::SetStatement& set = *statement.set; set.name == kResourceGroupsSetting) {
        if (set.set_kind == ast::SetKind::kReset) return {};
        if (set.values.size() == 1)
            return restore_resource_groups(set.values[0].constant->text, context);
    }
    const Oid database = statement.database.empty()
                             ? kInvalidOid
                             : TRY(get_database(statement.database, context))->oid;
    return store_role_setting(std::move(role), database, *statement.set, context);
}

}  // namespace

Status change_settings(std::vector<std::string>& settings, const ast::SetStatement& statement,
                       StatementContext& context) {
    auto name_of = [](std::string_view setting) { return setting.substr(0, setting.find('=')); };
    if (statement.set_kind == ast::SetKind::kResetAll) {
        // Keep the settings that the current role lacks the privilege to change.
        std::erase_if(settings, [&](const std::string& setting) {
            ast::SetStatement reset;
            reset.set_kind = ast::SetKind::kReset;
            reset.name = name_of(setting);
            const Result<SettingChange> change = context.read_setting(reset);
            return change.ok() || change.error().state() != SqlState::kInsufficientPrivilege;
        });
        return {};
    }
    const SettingChange change = TRY(context.read_setting(statement));
    const auto found = std::ranges::find(settings, change.name, name_of);
    if (!change.value) {
        if (found != settings.end()) settings.erase(found);
    } else if (found != settings.end()) {
        *found = change.name + "=" + *change.value;
    } else {
        settings.push_back(change.name + "=" + *change.value);
    }
    return {};
}

Status change_session_defaults(std::vector<std::string>& settings,
                               const ast::SetStatement& statement, StatementContext& context) {
    if (statement.name == kResourceGroupSetting)
        return set_resource_group(statement, settings, context);
    const std::string group(resource_group_in(settings));
    TRY(change_settings(settings, statement, context));
    if (statement.set_kind == ast::SetKind::kResetAll) set_resource_group_in(settings, group);
    return {};
}

Status remove_role_settings(Oid database, StatementContext& context) {
    for (const auto& [oid, known] : context.catalog().roles()) {
        RoleDescriptor role = *known;
        auto is_of_it = [&](const RoleSettings& entry) { return entry.database == database; };
        if (std::erase_if(role.settings, is_of_it) > 0) TRY(context.store().put(role));
    }
    return {};
}

Result<std::string> execute_alter_role_set(const ast::AlterRoleSetStatement& statement,
                                           StatementContext& context) {
    TRY(statement.all_roles ? set_for_all(statement, context) : set_for_role(statement, context));
    return std::string("ALTER ROLE");
}

}  // namespace aerolith
