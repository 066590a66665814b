#pragma once

#include <span>
#include <string_view>

#include "session/backend/session_catalog.h"

namespace aerolith {

/// SET ROLE and SET SESSION AUTHORIZATION, and what the current role may be told.
class SessionRoles {
  public:
    SessionRoles(BackendProcess& process, Settings& settings, SessionCatalog& catalog)
        : process_(process), settings_(settings), catalog_(catalog) {}

    Oid session_role() const { return session_role_; }
    /// CURRENT_USER, until it is called again. Nothing is checked.
    void become(Oid role);
    /// The same for a while, on whatever thread: the client is not told.
    void borrow(Oid role);
    Status set_role(std::string_view name);
    Status set_session_authorization(std::string_view name);

    bool may_see(const SettingSpec& spec) const;
    /// As SHOW prints it, to who may see it.
    Result<std::string> shown_setting(const SettingSpec& spec) const;
    /// Whether an error may tell what is in these columns of a table.
    bool may_show(Oid relation, std::span<const std::int16_t> columns);

  private:
    BackendProcess& process_;
    Settings& settings_;
    SessionCatalog& catalog_;
    const Oid login_role_ = process_.role;  // who connected
    Oid session_role_ = login_role_;
};

}  // namespace aerolith
