#include "ddl/autonomous_transactions.h"

#include "txn/transaction_manager.h"

namespace aerolith {

AutonomousTransactions::AutonomousTransactions(StatementContext& context)
    : context_(context),
      slot_(context.storage().transactions().attach_session(context.eval().backend_pid(),
                                                            &context.cancel_token())) {}

Status AutonomousTransactions::run(const std::function<Status(ExecContext&)>& work) {
    const std::unique_ptr<Transaction> transaction =
        context_.storage().transactions().begin(*slot_);
    const Snapshot snapshot = TRY(transaction->begin_statement());
    const std::unique_ptr<ExecContext> own = context_.make_exec_context();
    ExecContext exec{*transaction, snapshot, context_.eval(), own->temp, {context_.row_ids()}};
    exec.session.catalog = own->session.catalog;
    exec.node.cluster = own->node.cluster;
    TRY(work(exec));
    return transaction->commit();
}

}  // namespace aerolith
