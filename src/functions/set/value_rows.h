#pragma once

#include <deque>
#include <functional>

#include "functions/function.h"

namespace aerolith {

/// The rows that a set-returning function has computed but not yet returned.
using PendingRows = std::deque<std::vector<Value>>;
/// Appends rows of the types `columns` to `rows`. Returns true if it must be called again for further rows.
using RowProducer = std::function<Result<bool>(EvalContext& context, std::span<const Type> columns,
                                               PendingRows& rows)>;

/// Returns a SetSource over `produce`. In a select list, the columns are combined into one record; `names` are then
/// the names of the function's OUT parameters, if it has any.
std::unique_ptr<SetSource> produced_rows(RowProducer produce, std::vector<std::string> names = {});
/// Like produced_rows(), for rows that are already computed.
std::unique_ptr<SetSource> listed_rows(PendingRows rows, std::vector<std::string> names = {});
/// Runs a read-only query as the current role and returns all its rows.
Result<PendingRows> query_rows(EvalContext& context, std::string_view sql);

}  // namespace aerolith
