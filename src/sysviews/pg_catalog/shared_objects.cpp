#include "catalog/api_tokens.h"
#include "catalog/global_settings.h"
#include "catalog/tablespaces.h"
#include "ddl/access/membership_dump.h"
#include "ddl/access/role_privileges.h"
#include "ddl/objects/resource_group.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/announced_version.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/text/encoding.h"

namespace aerolith {
namespace {

/// Omits the API tokens unless the current role may revoke them.
std::vector<RoleSettings> visible_role_settings(RoleDescriptor role, StatementContext& session) {
    if (!role.settings.empty() && !check_may_alter(role, {}, session).ok())
        set_api_tokens(role, {});
    return std::move(role.settings);
}

}  // namespace

Status produce_pg_database(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, database] : context.session.catalog().databases()) {
        row.set("oid", oid).set("datname", database->name).set("datdba", database->owner);
        const DatabaseLocale locale = database->locale.value_or(DatabaseLocale());
        row.set("encoding", find_encoding(locale.encoding)->number);
        if (locale.provider != 'c') set_locale(row, "datlocale", "daticurules", locale.locale);
        if (!locale.version.empty()) row.set("datcollversion", locale.version);
        row.set("datlocprovider", locale.provider)
            .set("datistemplate", database->is_template)
            .set("datallowconn", database->allow_connections);
        row.set("datconnlimit", database->connection_limit)
            .set("dattablespace", database_tablespace(oid, context.session.catalog()));
        if (database->acl) row.set("datacl", acl_array(context.session, *database->acl));
        TRY(row.set("datcollate", locale.lc_collate).set("datctype", locale.lc_ctype).emit());
    }
    return {};
}

/// Lists the settings of databases and of roles.
Status produce_pg_db_role_setting(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, database] : context.session.catalog().databases()) {
        if (database->settings.empty()) continue;
        TRY(row.set("setdatabase", oid)
                .set("setrole", kInvalidOid)
                .set("setconfig", array_text(database->settings))
                .emit());
    }
    for (const auto& [oid, role] : context.session.catalog().roles()) {
        std::vector<RoleSettings> all = visible_role_settings(*role, context.session);
        const auto add_computed = [&](std::string_view name, const std::string& value) {
            if (value.empty()) return;
            if (all.empty() || all.front().database != kInvalidOid) all.emplace(all.begin());
            all.front().settings.push_back(fmt::format("{}={}", name, value));
        };
        if (oid == kBootstrapRole && announced_version(context.session) < 16)
            add_computed(kMembershipsSetting, membership_grants(context.session.catalog()));
        if (oid == kBootstrapRole)
            add_computed(kResourceGroupsSetting, dump_resource_groups(context.session.catalog()));
        for (const auto& [database, settings] : all) {
            const bool is_global = database == kGlobalSettings;
            row.set("setdatabase", is_global ? kInvalidOid : database)
                .set("setrole", is_global ? kInvalidOid : oid);
            TRY(row.set("setconfig", array_text(settings)).emit());
        }
    }
    return {};
}

Status produce_pg_authid(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, role] : context.session.catalog().roles()) {
        row.set("oid", oid)
            .set("rolname", role->name)
            .set("rolsuper", role->superuser)
            .set("rolinherit", role->inherit);
        row.set("rolcreaterole", role->create_role)
            .set("rolcreatedb", role->create_database)
            .set("rolcanlogin", role->can_login);
        row.set("rolreplication", role->replication).set("rolbypassrls", role->bypass_row_security);
        row.set("rolconnlimit", role->connection_limit);
        if (!role->password.empty()) row.set("rolpassword", role->password);
        if (role->valid_until) row.set("rolvaliduntil", *role->valid_until);
        TRY(row.emit());
    }
    return {};
}

Status produce_pg_auth_members(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, role] : context.session.catalog().roles()) {
        for (const Membership& membership : role->member_of) {
            row.set("roleid", membership.role)
                .set("member", oid)
                .set("grantor", membership.grantor);
            row.set("inherit_option", membership.inherit).set("set_option", !membership.no_set);
            TRY(row.set("admin_option", membership.admin).emit());
        }
    }
    return {};
}

Status produce_pg_parameter_acl(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, parameter] :
         context.session.catalog().objects<ParameterAclDescriptor>()) {
        if (!parameter->acl || *parameter->acl == default_acl(AclKind::kParameter, kBootstrapRole))
            continue;
        row.set("oid", oid).set("parname", parameter->name);
        TRY(row.set("paracl", acl_array(context.session, *parameter->acl)).emit());
    }
    return {};
}

Status produce_pg_tablespace(SystemViewContext& context, RowBuilder& row) {
    TRY(row.set("oid", kDefaultTablespace)
            .set("spcname", "pg_default")
            .set("spcowner", kBootstrapRole)
            .emit());
    TRY(row.set("oid", kGlobalTablespace)
            .set("spcname", "pg_global")
            .set("spcowner", kBootstrapRole)
            .emit());
    for (const auto& [oid, tablespace] :
         context.session.catalog().objects<TablespaceDescriptor>()) {
        if (tablespace->acl) row.set("spcacl", acl_array(context.session, *tablespace->acl));
        if (!tablespace->options.empty()) row.set("spcoptions", array_text(tablespace->options));
        TRY(row.set("oid", oid)
                .set("spcname", tablespace->name)
                .set("spcowner", tablespace->owner)
                .emit());
    }
    return {};
}

}  // namespace aerolith
