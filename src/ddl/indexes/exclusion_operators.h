#pragma once

#include "ddl/statement_context.h"

// An exclusion constraint stores only the names of its operators. The indexed type or class determines their meaning.
namespace aerolith {

/// Returns the operator `name` that an extension defines for the type or the operator class of `column`, or null.
const OperatorSpec* extension_operator_of(std::string_view name, const IndexColumn& column,
                                          std::string_view method, CatalogView& session);

/// Fails with 42883 if the column's type has no operator `name`, and with 42809 if the operator is not commutative.
Status check_excluding(std::string_view name, const IndexColumn& column, StatementContext& context);

/// Returns the entry of ConstraintDescriptor::operators for the last column of `index`. Fails like check_excluding(),
/// and with 0A000 if `written` denotes another operator than the one that the constraint would enforce.
Result<std::string> stored_exclusion_operator(const ast::ObjectName& written,
                                              const IndexDescriptor& index,
                                              StatementContext& context);

}  // namespace aerolith
