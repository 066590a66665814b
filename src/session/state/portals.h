#pragma once

#include <map>
#include <string>
#include <string_view>

#include "portal/portal.h"

namespace aerolith {

class SessionContext;

/// A session's prepared statements by name, from both Parse messages and PREPARE.
class PreparedStatements {
  public:
    using Map = std::map<std::string, PreparedPtr, std::less<>>;

    /// Returns the statement. Fails with 26000 if it does not exist.
    Result<PreparedPtr> find(std::string_view name) const;
    /// Fails with 42P05 if a statement has this name. Accepts the empty name, because the unnamed statement is
    /// replaced.
    Status check_unused(std::string_view name) const;
    void add(const PreparedPtr& prepared) { statements_[prepared->name] = prepared; }
    void close(std::string_view name) { statements_.erase(std::string(name)); }
    void close_all() { statements_.clear(); }
    const Map& all() const { return statements_; }

  private:
    Map statements_;
};

/// A session's portals and cursors by name. A closed portal is destroyed when its last reference is released.
class Portals {
  public:
    using Map = std::map<std::string, PortalPtr, std::less<>>;

    /// Returns the portal. Fails with 34000 if it does not exist. `noun` is the word used in the error: "portal" for
    /// protocol messages.
    Result<PortalPtr> find(std::string_view name, std::string_view noun = "cursor") const;
    bool contains(std::string_view name) const { return portals_.contains(name); }
    const Map& all() const { return portals_; }
    void add(PortalPtr portal);
    std::string new_name() { return fmt::format("<unnamed portal {}>", ++unnamed_); }

    void close(std::string_view name);
    /// Executes CLOSE. Fails with 34000 if there is no such cursor, and with 24000 if called from the cursor's own
    /// query.
    Status close_cursor(std::string_view name);
    /// Executes CLOSE ALL. Skips a cursor whose own query is the caller.
    void close_cursors();
    /// Returns the sequence number of the most recently added portal, to pass to close_after().
    std::uint64_t last_number() const { return last_number_; }
    /// Closes the portals added since last_number() returned `number`, except WITH HOLD cursors from an earlier
    /// transaction.
    void close_after(std::uint64_t number);
    /// Closes the portals that do not survive a commit: all except WITH HOLD cursors.
    void close_unholdable();
    /// Materializes the remaining rows of all WITH HOLD cursors. Call it before the transaction ends.
    Status hold_cursors(SessionContext& session);
    void close_all() { portals_.clear(); }

  private:
    Map portals_;
    std::uint64_t last_number_ = 0;
    std::uint64_t unnamed_ = 0;
};

}  // namespace aerolith
