#pragma once

#include "common/scoped_value.h"
#include "ddl/statement_context.h"

namespace aerolith {

/// Values of StatementContext::role_restriction().
inline constexpr std::string_view kRestrictedOperation = "security-restricted operation",
                                  kDefinerFunction = "security-definer function";
/// The StatementContext::role_restriction() value while the server runs the statements that it generates for DROP ...
/// CASCADE. Counts as a security-restricted operation.
inline constexpr std::string_view kCascadedDrop = "cascaded drop";

/// Fails with 42501 inside a security-restricted operation (see ScopedRoleSwitch), which must not leave objects in the
/// caller's session. `action` completes the message "cannot ...".
inline Status check_unrestricted(std::string_view action, StatementContext& context) {
    const std::string_view reason = context.role_restriction();
    if (reason != kRestrictedOperation && reason != kCascadedDrop) return {};
    return error(SqlState::kInsufficientPrivilege, "cannot {} within {}", action,
                 kRestrictedOperation);
}

/// Switches CURRENT_USER to `role` for the lifetime of this object. Meanwhile SET ROLE is rejected, and setting changes
/// are undone on destruction. Used to evaluate code written by a table's owner as that owner, so that the code does not
/// run with the privileges of the role that maintains the table.
///
/// Through search_path, the caller could choose the functions that such code calls. Unless the caller has the privileges
/// of `role`, the switch therefore also calls use_safe_search_path().
///
/// REQUIRES: the transaction does not commit meanwhile, which would make the setting changes permanent.
class ScopedRoleSwitch {
  public:
    /// kKept is for a switch back to the role that set the path, and for code that is responsible for its own path.
    enum class SearchPath : std::uint8_t { kGuarded, kKept };

    ScopedRoleSwitch(Oid role, StatementContext& context,
                     std::string_view reason = kRestrictedOperation,
                     SearchPath path = SearchPath::kGuarded);
    ~ScopedRoleSwitch() {
        context_.undo_settings(setting_changes_);
        if (context_.current_role() != before_) context_.become(before_);
    }
    ScopedRoleSwitch(const ScopedRoleSwitch&) = delete;

    /// Sets search_path to "pg_catalog, pg_temp" for the lifetime of this object.
    Status use_safe_search_path() const {
        TRY(context_.eval().set_setting("search_path", "pg_catalog, pg_temp", true));
        return {};
    }

    /// Lets the setting changes so far outlast this object.
    void keep_settings() { setting_changes_ = context_.setting_changes(); }

  private:
    Status guard_search_path(Oid role) const;

    StatementContext& context_;
    const Oid before_;
    std::size_t setting_changes_ = context_.setting_changes();
    const ScopedValue<std::string_view> pinned_;
};

}  // namespace aerolith
