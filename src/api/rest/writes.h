#pragma once

#include "api/rest/operation.h"
#include "api/rest/read_builder.h"

namespace aerolith::api::rest {

/// The alias of the table in the result of write_sql().
inline constexpr std::string_view kWriteAlias = "target";

/// Returns the INSERT, UPDATE or DELETE for a write, without RETURNING, or an empty fragment for an update of no
/// columns. An upsert counts the rows that it updates in the setting pgrst.updated.
Result<Sql> write_sql(const Operation& operation, ReadBuilder& reads);
/// Returns the PGRST115 error of PUT.
Error primary_key_mismatch();

}  // namespace aerolith::api::rest
