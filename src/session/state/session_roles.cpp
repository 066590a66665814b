#include "session/state/session_roles.h"

#include "catalog/exits.h"
#include "catalog/predefined_roles.h"
#include "catalog/row_security.h"

namespace aerolith {

void SessionRoles::borrow(Oid role) {
    process_.role = role;
    bool superuser = AccessChecker(*catalog_.current(), process_.database).is_superuser(role);
    settings_.set_internal("is_superuser", superuser ? "on" : "off");
    catalog_.resolve_search_path();
}

void SessionRoles::apply_roles() {
    // Only a superuser can choose another tenant.
    const bool may_choose =
        AccessChecker(*catalog_.current(), process_.database).is_superuser(session_role_);
    TenantId tenant{may_choose ? outer_role() : session_role_, process_.database};
    const CatalogPtr catalog = catalog_.current();
    if (tenant.role == kDatabaseOwnerRole)
        for (const auto& [oid, database] : catalog->databases())
            if (oid == tenant.database) tenant.role = database->owner;
    if (tenant != id_of_tenant(process_.use.tenant)) process_.node.charge(process_.use, tenant);
    borrow(outer_role());
    if (process_.client)
        process_.client->parameter_status("is_superuser", settings_.value("is_superuser"));
}

Result<Oid> SessionRoles::role_named(const std::string& name) {
    if (!catalog_.current()) TRY(catalog_.load());  // for a setting applied at login
    if (const auto taken = taken_.find(name); taken != taken_.end() && settings_.is_restoring())
        return taken->second;
    if (const RoleDescriptor* role = catalog_.current()->find_role(name)) return role->oid;
    return error(SqlState::kInvalidParameterValue, "role \"{}\" does not exist", name);
}

Status SessionRoles::set_role(const std::string& name) {
    if (name == "none" && !catalog_.current()) return {};
    const Oid role = name == "none" ? kInvalidOid : TRY(role_named(name));
    if (role != kInvalidOid && !settings_.is_restoring() &&
        !AccessChecker(*catalog_.current(), process_.database).may_become(session_role_, role)) {
        return error(SqlState::kInsufficientPrivilege, "permission denied to set role \"{}\"",
                     name);
    }
    chosen_role_ = taken_[name] = role;
    apply_roles();
    return {};
}

Status SessionRoles::set_session_authorization(const std::string& name) {
    if (!catalog_.current()) return {};
    const Oid role = TRY(role_named(name));
    if (role != login_role_ && !settings_.is_restoring() &&
        !AccessChecker(*catalog_.current(), process_.database).is_superuser(login_role_)) {
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to set session authorization \"{}\"", name);
    }
    session_role_ = taken_[name] = role;
    apply_roles();
    return {};
}

bool SessionRoles::is_superuser() const {
    if (!catalog_.current()) return settings_.boolean("is_superuser");
    return AccessChecker(*catalog_.current(), process_.database).is_superuser(process_.role);
}

Status SessionRoles::check_not_shared(std::string_view action) const {
    if (!process_.has_shared_role ||
        (process_.role != outer_role() && process_.role != login_role_))
        return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied to {}", action)
        .detail("An API request without a password cannot change a role that other clients share.")
        .hint("Log in with a password, or use a SECURITY DEFINER function of another role.");
}

bool SessionRoles::may_see(const SettingSpec& spec) const {
    return !is_restricted(spec) || AccessChecker(*catalog_.current(), process_.database)
                                       .owns(process_.role, kReadAllSettingsRole);
}

Result<std::string> SessionRoles::shown_setting(const SettingSpec& spec) const {
    if (may_see(spec)) return settings_.show(spec);
    return error(SqlState::kInsufficientPrivilege, "permission denied to examine \"{}\"", spec.name)
        .detail(only_for_role("pg_read_all_settings", "examine this parameter"));
}

bool SessionRoles::may_show(Oid relation, std::span<const std::int16_t> columns) {
    const RelationPtr table = catalog_.current()->relation(relation);
    const AccessChecker authority(*catalog_.current(), process_.database);
    const auto may_read = [&](Oid role) {
        if (has_row_security(*table, role, authority)) return false;
        if (authority.on(role, *table) & privilege::kSelect) return true;
        return std::ranges::all_of(columns, [&](std::int16_t column) {
            return authority.on_column(role, *table, column) & privilege::kSelect;
        });
    };
    // A table that the catalog lacks is being created by the current role.
    if (!table) return true;
    const Oid viewer = viewer_ != kInvalidOid ? viewer_ : process_.role;
    const Oid recipients[] = {process_.role, viewer, outer_role()};
    Disclosure detail{ValueExit::kError, table};
    const Result<bool> leaves = apply_masks(detail, recipients, authority);
    return leaves.ok() && *leaves && may_read(process_.role) && may_read(viewer);
}

}  // namespace aerolith
