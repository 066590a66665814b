#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "parser/ast/transaction.h"

namespace aerolith {

class Backend;

/// Executes BEGIN, COMMIT, ROLLBACK, the savepoint statements and the two-phase commit statements. Returns the command
/// tag.
Result<std::string> execute_transaction(const ast::Statement& statement, Backend& backend);
/// Applies the transaction modes of BEGIN or SET TRANSACTION. Fails with 25001 if it is too late to change one.
Status apply_modes(const ast::TransactionModes& modes, Backend& backend);
/// Implements pg_export_snapshot(). Returns a name that SET TRANSACTION SNAPSHOT accepts on any node while the
/// exporting transaction is open.
Result<std::string> export_snapshot(Backend& backend);
/// Implements SET TRANSACTION SNAPSHOT. Fails with 22023 if no open transaction has exported `name`.
Status import_snapshot(std::string_view name, Backend& backend);

/// Executes PREPARE TRANSACTION. The transaction block has ended afterwards, even on failure.
/// REQUIRES: a transaction block is open.
Result<std::string> prepare_transaction(std::string_view id, Backend& backend);
/// Executes COMMIT PREPARED or ROLLBACK PREPARED. Fails with 42704 if `id` does not exist.
Result<std::string> end_prepared_transaction(std::string_view id, bool commits, Backend& backend);

}  // namespace aerolith
