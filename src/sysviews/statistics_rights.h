#pragma once

#include "executor/statements/authorize.h"

namespace aerolith {

/// Whose statements a session may see: those of the roles that it acts as; with pg_read_all_stats all.
class StatisticsRights {
  public:
    explicit StatisticsRights(CatalogView& session)
        : authority_(authority_of(session)),
          role_(session.current_role()),
          sees_all_(authority_.is_superuser(role_) ||
                    authority_.acts_as(role_, kReadAllStatsRole)) {}

    bool sees(Oid role) const { return sees_all_ || authority_.acts_as(role_, role); }

    static constexpr const char* kHidden = "<insufficient privilege>";

  private:
    const Authority authority_;
    const Oid role_;
    const bool sees_all_;
};

}  // namespace aerolith
