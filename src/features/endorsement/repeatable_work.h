#pragma once

#include "portal/portal.h"
#include "portal/statement_recorder.h"
#include "session/settings/settings.h"

namespace aerolith {

/// Decides which actions of a statement another node can repeat, with the same result and without other effects. The
/// gateway and the endorsers apply the same rules.
class RepeatableWork : public StatementRecorder {
  public:
    Status before_volatile_call(std::string_view name) final;
    Status before_query(const Prepared& prepared);
    Status before_setting(const SettingSpec& spec);
    virtual Status before_utility(const ast::Statement& statement);

  protected:
    /// Notes that the running statement cannot be repeated. Returns `reason` if the statement must fail at once.
    virtual Status refuse(Error reason) = 0;
    /// Returns the error 0A000 for a statement that performs `action`, such as "calls random()".
    static Error unrepeatable(std::string_view action, std::string hint);
};

}  // namespace aerolith
