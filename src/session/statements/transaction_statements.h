#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "parser/ast/transaction.h"

namespace aerolith {

class Backend;

/// BEGIN, COMMIT, ROLLBACK, savepoints and the two phases. Gives the tag.
Result<std::string> execute_transaction(const ast::Statement& statement, Backend& backend);
/// Of BEGIN and SET TRANSACTION.
Status apply_modes(const ast::TransactionModes& modes, Backend& backend);
/// What pg_export_snapshot() gives and SET TRANSACTION SNAPSHOT takes: on any node, as long as
/// the exporting transaction is open.
Result<std::string> export_snapshot(Backend& backend);
Status import_snapshot(std::string_view name, Backend& backend);

/// REQUIRES: a block. It has ended afterwards.
Result<std::string> prepare_transaction(std::string_view id, Backend& backend);
Result<std::string> end_prepared_transaction(std::string_view id, bool commits, Backend& backend);

}  // namespace aerolith
