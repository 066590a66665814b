#include "session/backend/client_statement.h"

#include "session/backend/backend.h"

namespace aerolith {

ClientStatement::ClientStatement(Backend& backend, const ast::Statement* statement)
    : backend_(backend), statement_(statement), admission_(backend.process().use, *this) {}

bool ClientStatement::is_exempt() const {
    return statement_ && statement_->kind == ast::StatementKind::kTransaction;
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
