#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

#include "session/state/session_catalog.h"

namespace aerolith {

/// Implements SET ROLE and SET SESSION AUTHORIZATION, and decides which settings and column values the current role may
/// see.
class SessionRoles {
  public:
    SessionRoles(BackendProcess& process, Settings& settings, SessionCatalog& catalog)
        : process_(process), settings_(settings), catalog_(catalog) {}

    Oid session_role() const { return session_role_; }
    /// Returns the role that the client has chosen: CURRENT_USER outside SECURITY DEFINER functions.
    Oid outer_role() const { return chosen_role_ != kInvalidOid ? chosen_role_ : session_role_; }
    /// Makes `role` the CURRENT_USER until the next call. Does not check privileges or notify the client, so it may be
    /// called on any thread.
    void borrow(Oid role);
    /// Fails with 22023 for an unknown role and with 42501 for one that the session may not assume. A rollback to an
    /// earlier value never fails, even if that role has been dropped.
    Status set_role(const std::string& name);
    Status set_session_authorization(const std::string& name);
    /// Returns whether the current role is a superuser now.
    bool is_superuser() const;

    /// Fails with 42501 if the client shares its role with others (BackendProcess::has_shared_role), and so must not
    /// perform an `action` that would affect them. A SECURITY DEFINER function of another role may.
    Status check_not_shared(std::string_view action) const;

    /// Returns whether the current role may read the setting.
    bool may_see(const SettingSpec& spec) const;
    /// Returns the value as SHOW prints it. Fails with 42501 unless may_see(spec).
    Result<std::string> shown_setting(const SettingSpec& spec) const;
    /// Returns whether an error message may reveal the values of `columns` of `relation`. Code that then
    /// builds the message calls Concealment::admits_detail() instead.
    bool may_show(Oid relation, std::span<const std::int16_t> columns);
    /// Records the current role as the one that receives error messages, unless one is already recorded. Until the
    /// result is destroyed, may_show() also requires that this role may read the columns. Used for foreign key actions,
    /// which run as another role.
    [[nodiscard]] ScopedValue<Oid> keep_as_viewer() {
        return {viewer_, viewer_ != kInvalidOid ? viewer_ : process_.role};
    }
    /// Returns the role that keep_as_viewer() has recorded, or kInvalidOid.
    Oid viewer() const { return viewer_; }

  private:
    Result<Oid> role_named(const std::string& name);
    void apply_roles();

    BackendProcess& process_;
    Settings& settings_;
    SessionCatalog& catalog_;
    const Oid login_role_ = process_.role;  // the authenticated role
    Oid session_role_ = login_role_;
    Oid chosen_role_ = kInvalidOid;  // the role chosen by SET ROLE, if any
    Oid viewer_ = kInvalidOid;
    /// The roles that the session has assumed, by name, so that a rollback can restore them.
    std::map<std::string, Oid> taken_{{process_.options.user, login_role_}};
};

}  // namespace aerolith
