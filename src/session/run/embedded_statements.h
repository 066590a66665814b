#pragma once

#include <map>
#include <string>
#include <vector>

#include "executor/context.h"
#include "portal/portal.h"
#include "portal/statement_frame.h"

namespace aerolith {

class Backend;

/// Prepares a statement inside a function, and plans it if it is a query. If `wanted` is set, the only result column is
/// converted to that type.
Result<PreparedPtr> make_embedded(const RawStatement& raw, std::string_view sql,
                                  Variables& variables, Type wanted, Backend& backend,
                                  StoredTree stored = nullptr);
/// Runs a query inside a function and returns the number of rows returned or changed. `reads_as_caller` is true if the
/// function is not VOLATILE, so that the query uses the calling statement's snapshot. `rows` holds the transition
/// tables of a trigger function, or is nullptr.
Result<std::uint64_t> run_embedded(Prepared& statement, const std::vector<Value>& variables,
                                   bool reads_as_caller, PushTarget& target,
                                   const std::map<std::uint32_t, CteSource*>* rows,
                                   Backend& backend);
/// Runs a utility statement inside a function and returns its command tag. Fails with 0A000 for transaction control and
/// for COPY to or from the client.
Result<std::string> run_embedded_utility(Prepared& prepared, Embedding from, Client& client,
                                         Backend& backend);
/// Executes COMMIT or ROLLBACK inside a procedure and begins the next transaction. Fails with 2D000 inside a
/// transaction block or a subtransaction.
Status end_transaction_of_procedure(bool commit, bool chain, Backend& backend);

}  // namespace aerolith
