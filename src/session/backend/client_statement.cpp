#include "session/backend/client_statement.h"

#include "parser/ast/transaction.h"
#include "session/backend/backend.h"

namespace aerolith {
namespace {

bool has_work_at_commit(Backend& backend) {
    SessionTransaction& transaction = backend.transaction_state();
    if (!transaction.is_open() || transaction.state() == TransactionState::kFailed) return false;
    return !transaction.constraints().deferred().empty() ||
           std::ranges::any_of(backend.portals().all(), [](const auto& entry) {
               return entry.second->holdable && !entry.second->held;
           });
}

bool ends_with_commit(const ast::TransactionStatement& statement) {
    return statement.transaction == ast::TransactionKind::kCommit ||
           statement.transaction == ast::TransactionKind::kPrepare;
}

}  // namespace

ClientStatement::ClientStatement(Backend& backend, const ast::Statement* statement)
    : backend_(backend),
      is_control_(statement && statement->kind == ast::StatementKind::kTransaction),
      is_working_commit_(is_control_ &&
                         ends_with_commit(statement->as<ast::TransactionStatement>()) &&
                         has_work_at_commit(backend)),
      admission_(backend.process().use, *this) {}

Status ClientStatement::admit() {
    Status admitted = admission_.admit();
    if (!admitted.ok() && is_working_commit_) backend_.transaction_state().rollback();
    return admitted;
}

Status ClientStatement::commit_implicit(Backend& backend) {
    std::optional<ClientStatement> work;
    if (has_work_at_commit(backend)) TRY(work.emplace(backend, nullptr).admit());
    return backend.transaction_state().commit();
}

bool ClientStatement::is_of_administrator() const {
    // The setting ignores the owner of a SECURITY DEFINER function.
    return backend_.settings().boolean("is_superuser");
}

bool ClientStatement::may_hold_locks() const {
    return backend_.transaction_state().is_open() ||
           backend_.process().slot->locks().has_session_locks();
}

}  // namespace aerolith
