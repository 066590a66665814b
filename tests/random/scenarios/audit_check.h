#pragma once

#include "database.h"
#include "statement.h"

namespace aerolith::testing {

/// Checks the audit log of the server under test, from the statement "SET pgaudit.log ..." of a scenario on.
class AuditCheck {
  public:
    /// Must be called when the scenario's session is replaced.
    void reset() { is_on_ = false; }
    /// Runs the statement. If its audit records are wrong, returns an error XX000 that describes the fault.
    Answer execute(const ScenarioStatement& statement, ScenarioDatabase& database);

  private:
    bool is_on_ = false;
};

}  // namespace aerolith::testing
