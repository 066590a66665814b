#pragma once

#include "server/migrate/migration.h"

namespace aerolith::migrate {

/// Prints the findings of the checks that precede a migration, and counts those that prevent it.
class Findings {
  public:
    explicit Findings(const MigrationOptions& options)
        : skips_unsupported_(options.skip_unsupported) {}

    void note(const std::string& text) const;
    void problem(const std::string& text);
    /// Reports a problem that --skip-unsupported overrides.
    void unsupported(const std::string& text);
    /// Fails with 55000 if there was a problem.
    Status verdict() const;

  private:
    bool skips_unsupported_;
    int problems_ = 0;
    int unsupported_ = 0;
};

/// Checks the settings of the source and the privileges of its role, and lists the objects that are not migrated.
Status check_source(Migration& migration, Findings& findings);

/// Lists the data that must be copied while the source is closed, and checks its size.
Status check_cutover_size(Migration& migration, Findings& findings);

}  // namespace aerolith::migrate
