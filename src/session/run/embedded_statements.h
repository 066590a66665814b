#pragma once

#include <map>
#include <string>
#include <vector>

#include "executor/context.h"
#include "session/portal.h"
#include "session/run/statement_frame.h"

namespace aerolith {

class Backend;

/// A statement that a function runs. `wanted`: what its only column becomes, if anything.
Result<PreparedPtr> make_embedded(const RawStatement& raw, std::string_view sql,
                                  Variables& variables, Type wanted, Backend& backend,
                                  StoredTree stored = nullptr);
/// Gives the number of rows returned or changed. `reads_as_caller`: the function is not VOLATILE.
/// `rows`: its transition tables.
Result<std::uint64_t> run_embedded(Prepared& statement, const std::vector<Value>& variables,
                                   bool reads_as_caller, PushTarget& target,
                                   const std::map<std::uint32_t, WithRows*>* rows,
                                   Backend& backend);
Result<std::string> run_embedded_utility(Prepared& prepared, Embedding from, Client& client,
                                         Backend& backend);
/// COMMIT and ROLLBACK inside it; the next one has begun afterwards.
Status end_transaction_of_procedure(bool commit, bool chain, Backend& backend);

}  // namespace aerolith
