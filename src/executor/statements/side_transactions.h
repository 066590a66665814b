#pragma once

#include <functional>

#include "executor/context.h"
#include "executor/statements/statement_context.h"
#include "txn/session_slot.h"

namespace aerolith {

/// Transactions of a statement beside its own, which keeps its locks and its snapshot meanwhile.
class SideTransactions {
  public:
    explicit SideTransactions(StatementContext& context);

    /// Commits what `work` has done unless it fails.
    Status run(const std::function<Status(ExecContext& context)>& work);

  private:
    StatementContext& context_;
    std::unique_ptr<SessionSlot> slot_;
};

}  // namespace aerolith
