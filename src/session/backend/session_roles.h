#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

#include "session/backend/session_catalog.h"

namespace aerolith {

/// SET ROLE and SET SESSION AUTHORIZATION, and what the current role may be told.
class SessionRoles {
  public:
    SessionRoles(BackendProcess& process, Settings& settings, SessionCatalog& catalog)
        : process_(process), settings_(settings), catalog_(catalog) {}

    Oid session_role() const { return session_role_; }
    /// Makes the role CURRENT_USER until the next call, on whatever thread. Nothing is checked, and
    /// the client is not told.
    void borrow(Oid role);
    /// Fails with 22023 for an unknown role and 42501 for one that the session may not take on. A
    /// rollback to an earlier value never fails, even if that role has been dropped.
    Status set_role(const std::string& name);
    Status set_session_authorization(const std::string& name);
    /// Returns whether the current role is a superuser now.
    bool is_superuser() const;

    bool may_see(const SettingSpec& spec) const;
    /// As SHOW prints it, to who may see it.
    Result<std::string> shown_setting(const SettingSpec& spec) const;
    /// Whether an error may tell what is in these columns of a table.
    bool may_show(Oid relation, std::span<const std::int16_t> columns);
    /// While the result lives, may_show() also requires that the role which is current now may read
    /// the columns: that role gets the errors of a foreign key's action, which runs as another.
    [[nodiscard]] ScopedValue<Oid> keep_as_viewer() {
        return {viewer_, viewer_ != kInvalidOid ? viewer_ : process_.role};
    }
    /// Returns the role that keep_as_viewer() has kept, or kInvalidOid.
    Oid viewer() const { return viewer_; }

  private:
    Result<Oid> role_named(const std::string& name);
    void apply_roles();

    BackendProcess& process_;
    Settings& settings_;
    SessionCatalog& catalog_;
    const Oid login_role_ = process_.role;  // who connected
    Oid session_role_ = login_role_;
    Oid chosen_role_ = kInvalidOid;  // by SET ROLE
    Oid viewer_ = kInvalidOid;
    /// The roles that the session has taken on, by the names that a rollback may restore.
    std::map<std::string, Oid> taken_{{process_.options.user, login_role_}};
};

}  // namespace aerolith
