#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "parser/ast/transaction.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;

/// Executes BEGIN, COMMIT, ROLLBACK, the savepoint statements and the two-phase commit statements. Returns the command
/// tag.
Result<std::string> execute_transaction(const ast::Statement& statement, SessionContext& session,
                                        SessionTransaction& transaction);
/// Applies the transaction modes of BEGIN or SET TRANSACTION. Fails with 25001 if it is too late to change one.
Status apply_modes(const ast::TransactionModes& modes, SessionTransaction& transaction);
/// Implements pg_export_snapshot(). Returns a name that SET TRANSACTION SNAPSHOT accepts on any node while the
/// exporting transaction is open.
Result<std::string> export_snapshot(SessionTransaction& transaction);
/// Implements SET TRANSACTION SNAPSHOT. Fails with 22023 if no open transaction has exported `name`.
Status import_snapshot(std::string_view name, SessionContext& session,
                       SessionTransaction& transaction);

/// Executes COMMIT PREPARED or ROLLBACK PREPARED. Fails with 42704 if `id` does not exist.
Result<std::string> end_prepared_transaction(std::string_view id, bool commits,
                                             SessionContext& session,
                                             SessionTransaction& transaction);

}  // namespace aerolith
