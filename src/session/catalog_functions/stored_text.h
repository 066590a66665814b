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

/// Returns a stored tree as the session would write it: names are qualified where its search path
/// needs it. See print_tree().
Result<std::string> shown_expression(CatalogView& session, const StoredTree& tree,
                                     const RelationDescriptor* table, bool pretty = false);
/// Returns the SQL of a view's query, with a final semicolon.
Result<std::string> shown_view(CatalogView& session, const RelationDescriptor& view,
                               bool pretty = false);

}  // namespace aerolith
