#pragma once

#include <string_view>
#include <vector>

#include "session/portal.h"
#include "txn/transaction.h"

namespace aerolith {

class Backend;
class LiteralParameters;

/// A query is planned; of another statement the types of its parameters are found.
/// `more_parameters`: types of parameters beyond those given are deduced.
Result<PreparedPtr> make_prepared(const RawStatement& raw, std::string_view sql,
                                  std::vector<Oid> parameter_types, bool more_parameters,
                                  Backend& backend);
/// The same for the QueryCache: sets Prepared::is_reusable. With `client_types`, it is the unnamed
/// statement of the protocol; otherwise its parameters are `literals`.
Result<PreparedPtr> make_reusable(const RawStatement& raw, std::string_view sql,
                                  std::optional<std::vector<Oid>> client_types,
                                  LiteralParameters& literals, Backend& backend);
/// Binds and plans for the catalog, the search path and the role of this moment.
Status plan_prepared(Prepared& prepared, Backend& backend, LiteralParameters* literals = nullptr);
/// Returns a copy of the statement that has only the partitions which these parameter values need,
/// or null if that would save nothing.
PreparedPtr plan_for_values(Prepared& prepared, const std::vector<Value>& values, Backend& backend);
/// Whether one of them was another when it was planned.
bool is_plan_stale(const Prepared& prepared, Backend& backend);
/// Plans it again if the catalog has changed since that moment.
Status plan_for_past(Prepared& prepared, Timestamp moment, Backend& backend);

}  // namespace aerolith
