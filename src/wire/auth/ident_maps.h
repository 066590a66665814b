#pragma once

#include "wire/auth/name_pattern.h"

namespace aerolith {

/// One line of pg_ident.conf.
struct IdentMapping {
    std::string map;
    NamePattern system_user, role;

    /// Fails with F0000 if the line is invalid.
    static Result<IdentMapping> parse(const AuthLine& line);
};

/// The user name maps of pg_ident.conf (PostgreSQL 18 manual, section 20.2).
class IdentMaps {
  public:
    /// Fails with F0000 if a line is invalid. The error's context has the line number.
    static Result<IdentMaps> parse(const std::vector<AuthLine>& lines);

    /// Returns whether `map` lets the authenticated `system_user` log in as `role`. If `map` is empty, the two names
    /// must be equal. An empty `system_user` is never allowed.
    Result<bool> allows(std::string_view map, std::string_view system_user, std::string_view role,
                        const MembershipTest& is_member) const;

  private:
    std::vector<IdentMapping> mappings_;
};

/// Like read_auth_file(), but a missing file, or an empty name, yields no lines.
Result<std::vector<AuthLine>> read_ident_file(const std::string& file);

}  // namespace aerolith
