#pragma once

#include "ddl/statement_context.h"

// An exclusion constraint stores only the names of its operators. The indexed type determines their meaning.
namespace aerolith {

/// Returns the operator `name` that an extension defines for the type or the operator class of `column`, or null.
const OperatorSpec* extension_operator_of(std::string_view name, const IndexColumn& column,
                                          std::string_view method, CatalogView& session);

/// Fails with 42883 if `type` has no operator `name`, and with 42809 if the operator is not commutative.
Status check_excluding(std::string_view name, Type type, StatementContext& context);

/// Like check_excluding(), for the last column of `index`. Also fails with 0A000 if `written` denotes another operator
/// than the one that the constraint would enforce.
Status check_written_exclusion(const ast::ObjectName& written, const IndexDescriptor& index,
                               StatementContext& context);

}  // namespace aerolith
