#pragma once

#include <string_view>
#include <vector>

#include "portal/portal.h"
#include "txn/transaction.h"

namespace aerolith {

class Backend;
class LiteralParameters;

/// Prepares a statement. A query is bound and planned; for any other statement only the parameter types are determined.
/// If `more_parameters`, the types of parameters beyond `parameter_types` are inferred.
Result<PreparedPtr> make_prepared(const RawStatement& raw, std::string_view sql,
                                  std::vector<Oid> parameter_types, bool more_parameters,
                                  Backend& backend);
/// Like make_prepared(), but for the QueryCache: also sets Prepared::is_reusable. If `client_types` is set, prepares
/// the unnamed statement of a Parse message with these parameter types. Otherwise the constants listed in `literals`
/// become the parameters.
Result<PreparedPtr> make_reusable(const RawStatement& raw, std::string_view sql,
                                  std::optional<std::vector<Oid>> client_types,
                                  LiteralParameters& literals, Backend& backend);
/// Binds and plans the statement for the current catalog, search path and role.
Status plan_prepared(Prepared& prepared, Backend& backend, LiteralParameters* literals = nullptr);
/// Returns a copy of the statement whose plan has only the table partitions that the parameter values `values` need, or
/// null if that would save nothing.
PreparedPtr plan_for_values(Prepared& prepared, const std::vector<Value>& values, Backend& backend);
/// Returns true if the catalog, search path, role or row_security setting has changed since planning.
bool is_plan_stale(const Prepared& prepared, Backend& backend);
/// Replans the statement for reading as of `moment`, if the catalog has changed since then.
Status plan_for_past(Prepared& prepared, Timestamp moment, Backend& backend);

}  // namespace aerolith
