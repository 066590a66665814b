#include "session/backend/session_roles.h"

#include "catalog/row_security.h"

namespace aerolith {

void SessionRoles::borrow(Oid role) {
    process_.role = role;
    bool superuser = Authority(*catalog_.current(), process_.database).is_superuser(role);
    settings_.set_internal("is_superuser", superuser ? "on" : "off");
    catalog_.resolve_search_path();
}

void SessionRoles::become(Oid role) {
    borrow(role);
    if (process_.client)
        process_.client->parameter_status("is_superuser", settings_.value("is_superuser"));
}

Status SessionRoles::set_role(std::string_view name) {
    if (!catalog_.current()) return {};
    if (name == "none") {
        become(session_role_);
        return {};
    }
    const RoleDescriptor* role = catalog_.current()->find_role(name);
    if (!role) return error(SqlState::kInvalidParameterValue, "role \"{}\" does not exist", name);
    if (!Authority(*catalog_.current(), process_.database).is_member(session_role_, role->oid)) {
        return error(SqlState::kInsufficientPrivilege, "permission denied to set role \"{}\"",
                     name);
    }
    become(role->oid);
    return {};
}

Status SessionRoles::set_session_authorization(std::string_view name) {
    if (!catalog_.current()) return {};
    const RoleDescriptor* role = catalog_.current()->find_role(name);
    if (!role) return error(SqlState::kInvalidParameterValue, "role \"{}\" does not exist", name);
    if (role->oid != login_role_ &&
        !Authority(*catalog_.current(), process_.database).is_superuser(login_role_)) {
        return Error(SqlState::kInsufficientPrivilege,
                     "permission denied to set session authorization");
    }
    session_role_ = role->oid;
    settings_.set_internal("role", "none");
    become(role->oid);
    return {};
}

bool SessionRoles::may_see(const SettingSpec& spec) const {
    return !is_restricted(spec) || Authority(*catalog_.current(), process_.database)
                                       .owns(process_.role, kReadAllSettingsRole);
}

Result<std::string> SessionRoles::shown_setting(const SettingSpec& spec) const {
    if (may_see(spec)) return settings_.show(spec);
    return error(SqlState::kInsufficientPrivilege,
                 "must be superuser or have privileges of pg_read_all_settings to examine \"{}\"",
                 spec.name);
}

bool SessionRoles::may_show(Oid relation, std::span<const std::int16_t> columns) {
    const RelationPtr table = catalog_.current()->relation(relation);
    const Authority authority(*catalog_.current(), process_.database);
    if (!table) return true;
    if (has_row_security(*table, process_.role, authority)) return false;
    if (authority.on(process_.role, *table) & privilege::kSelect) return true;
    return std::ranges::all_of(columns, [&](std::int16_t column) {
        return column > 0 &&
               (authority.on_column(process_.role, *table, column) & privilege::kSelect);
    });
}

}  // namespace aerolith
