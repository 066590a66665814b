#pragma once

#include <functional>

#include "ddl/statement_context.h"
#include "executor/context.h"
#include "txn/session_slot.h"

namespace aerolith {

/// Runs autonomous transactions on behalf of a statement. The statement's own transaction keeps its locks and snapshot
/// meanwhile.
class AutonomousTransactions {
  public:
    explicit AutonomousTransactions(StatementContext& context);

    /// Runs `work` in a new transaction and commits it if `work` succeeds.
    Status run(const std::function<Status(ExecContext& context)>& work);

  private:
    StatementContext& context_;
    std::unique_ptr<SessionSlot> slot_;
};

}  // namespace aerolith
