#pragma once

#include <string>
#include <string_view>

#include "planner/deparse/catalog_names.h"
#include "planner/deparse/print_tree.h"

namespace aerolith {

class CatalogView;

/// Returns a name printer that quotes and schema-qualifies names as the session's settings require.
CatalogNames shown_names(CatalogView& session);

/// Returns a routine's name and input types, such as "s.f(integer,text)".
std::string shown_signature(CatalogView& session, const FunctionDescriptor& function);
inline std::string shown_type(CatalogView& session, Type type) {
    return shown_names(session).type(type);
}
inline std::string shown_routine(CatalogView& session, const FunctionDescriptor& function) {
    return shown_names(session).routine(function);
}

/// Returns the SQL text of a stored expression, with names schema-qualified where the session's search path requires
/// it. `table` is the table whose columns the expression uses, if any. See print_tree().
Result<std::string> shown_expression(CatalogView& session, const StoredTree& tree,
                                     const RelationDescriptor* table, bool pretty = false);
/// Returns the SQL of a view's query, with a final semicolon.
Result<std::string> shown_view(CatalogView& session, const RelationDescriptor& view,
                               bool pretty = false);

}  // namespace aerolith
