#pragma once

#include "catalog/exits.h"
#include "ddl/statement_context.h"
#include "planner/bind/masks/row_receivers.h"

// The calls that precede every exit of stored values outside a query plan; see catalog/exits.h.
namespace aerolith {

/// Applies the masks of the current role to each of `disclosures`, which removes the columns that must not leave, and
/// commits the audit records of the rest. If it fails, no value may leave.
Status disclose_all(std::span<Disclosure> disclosures, StatementContext& context);
/// Like disclose_all(), for one disclosure. Returns whether any column may leave.
Result<bool> disclose(Disclosure disclosure, StatementContext& context);

/// Must be called before a utility statement evaluates the `expressions` of `table` for its stored rows. Discloses the
/// arguments of their functions, and makes the errors and notices of the rest of the statement exits of the table.
Status expose_rows(const RelationPtr& table, const NamedRowExpressions& expressions,
                   StatementContext& context);

}  // namespace aerolith
