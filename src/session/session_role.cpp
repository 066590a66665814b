#include "catalog/row_security.h"
#include "session/session_impl.h"

/// SET ROLE and SET SESSION AUTHORIZATION, and settings that not every role may see.
namespace aerolith {

void SessionImpl::become(Oid role) {
    role_ = role;
    bool superuser = Authority(*catalog_, database_).is_superuser(role);
    settings_.set_internal("is_superuser", superuser ? "on" : "off");
    if (client_) client_->parameter_status("is_superuser", superuser ? "on" : "off");
    resolve_search_path();
}

bool SessionImpl::may_see(const SettingSpec& spec) const {
    return !is_restricted(spec) ||
           Authority(*catalog_, database_).owns(role_, kReadAllSettingsRole);
}

bool SessionImpl::may_show(Oid relation, std::span<const std::int16_t> columns) {
    const RelationPtr table = catalog_->relation(relation);
    const Authority authority(*catalog_, database_);
    if (!table) return true;
    if (has_row_security(*table, role_, authority)) return false;
    if (authority.on(role_, *table) & privilege::kSelect) return true;
    return std::ranges::all_of(columns, [&](std::int16_t column) {
        return column > 0 && (authority.on_column(role_, *table, column) & privilege::kSelect);
    });
}

Result<std::string> SessionImpl::shown_setting(const SettingSpec& spec) const {
    if (may_see(spec)) return settings_.show(spec);
    return error(SqlState::kInsufficientPrivilege,
                 "must be superuser or have privileges of pg_read_all_settings to examine \"{}\"",
                 spec.name);
}

Status SessionImpl::set_role(std::string_view name) {
    if (!catalog_) return {};
    if (name == "none") {
        become(session_role_);
        return {};
    }
    const RoleDescriptor* role = catalog_->find_role(name);
    if (!role) return error(SqlState::kInvalidParameterValue, "role \"{}\" does not exist", name);
    if (!Authority(*catalog_, database_).is_member(session_role_, role->oid)) {
        return error(SqlState::kInsufficientPrivilege, "permission denied to set role \"{}\"",
                     name);
    }
    become(role->oid);
    return {};
}

Status SessionImpl::set_session_authorization(std::string_view name) {
    if (!catalog_) return {};
    const RoleDescriptor* role = catalog_->find_role(name);
    if (!role) return error(SqlState::kInvalidParameterValue, "role \"{}\" does not exist", name);
    if (role->oid != login_role_ && !Authority(*catalog_, database_).is_superuser(login_role_)) {
        return Error(SqlState::kInsufficientPrivilege,
                     "permission denied to set session authorization");
    }
    session_role_ = role->oid;
    settings_.set_internal("role", "none");
    become(role->oid);
    return {};
}

}  // namespace aerolith
