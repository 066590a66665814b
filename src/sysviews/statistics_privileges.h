#pragma once

#include "ddl/access/authorize.h"

namespace aerolith {

/// Decides whose statements a session may see in the statistics views: those of roles whose privileges it has, or all
/// if it is a superuser or has pg_read_all_stats.
class StatisticsPrivileges {
  public:
    explicit StatisticsPrivileges(CatalogView& session)
        : authority_(authority_of(session)),
          role_(session.current_role()),
          sees_all_(authority_.is_superuser(role_) ||
                    authority_.acts_as(role_, kReadAllStatsRole)) {}

    /// Returns whether the session may see the statements of `role`.
    bool sees(Oid role) const { return sees_all_ || authority_.acts_as(role_, role); }
    bool sees_all() const { return sees_all_; }

    static constexpr const char* kHidden = "<insufficient privilege>";

  private:
    const AccessChecker authority_;
    const Oid role_;
    const bool sees_all_;
};

}  // namespace aerolith
