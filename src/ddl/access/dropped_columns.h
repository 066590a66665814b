#pragma once

#include "catalog/exits.h"
#include "ddl/statement_context.h"

namespace aerolith {

/// Must be called, besides disclose(), before rows that were written under the catalog `then` leave through a stream.
/// Covers the columns of `table` that have been dropped since, together with their masks and grants. Fails with 42501
/// if one of them was masked for the current role.
Status disclose_dropped_columns(ValueExit exit, Oid table, const Catalog& then,
                                StatementContext& context);

}  // namespace aerolith
