#pragma once

#include <map>
#include <string>
#include <string_view>

#include "session/portal.h"

namespace aerolith {

/// The prepared statements of a session, of the protocol and of PREPARE, by name.
class PreparedStatements {
  public:
    using Map = std::map<std::string, PreparedPtr, std::less<>>;

    /// 26000: there is none.
    Result<PreparedPtr> find(std::string_view name) const;
    /// 42P05: there is one. The unnamed one is replaced instead.
    Status check_unused(std::string_view name) const;
    void add(const PreparedPtr& prepared) { statements_[prepared->name] = prepared; }
    void close(std::string_view name) { statements_.erase(std::string(name)); }
    void close_all() { statements_.clear(); }
    const Map& all() const { return statements_; }

  private:
    Map statements_;
};

/// Its portals and cursors, by name. One that is closed ends when the last pointer to it goes.
class Portals {
  public:
    using Map = std::map<std::string, PortalPtr, std::less<>>;

    /// 34000: there is none. `noun`: "portal" in the protocol.
    Result<PortalPtr> find(std::string_view name, std::string_view noun = "cursor") const;
    bool contains(std::string_view name) const { return portals_.contains(name); }
    const Map& all() const { return portals_; }
    void add(PortalPtr portal);
    std::string new_name() { return fmt::format("<unnamed portal {}>", ++unnamed_); }

    void close(std::string_view name);
    /// CLOSE. Fails with 34000 if there is no such cursor, and with 24000 if its own query is the caller.
    Status close_cursor(std::string_view name);
    /// CLOSE ALL, which leaves a cursor whose query is the caller.
    void close_cursors();
    /// Of the last one that was added.
    std::uint64_t last_number() const { return last_number_; }
    /// Those added later, but for those that a transaction before has left.
    void close_after(std::uint64_t number);
    /// Those that end with a transaction that commits.
    void close_unholdable();
    void close_all() { portals_.clear(); }

  private:
    Map portals_;
    std::uint64_t last_number_ = 0;
    std::uint64_t unnamed_ = 0;
};

}  // namespace aerolith
