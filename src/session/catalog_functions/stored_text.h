#pragma once

#include <string>
#include <string_view>

#include "planner/deparse/catalog_names.h"

namespace aerolith {

class CatalogView;

/// As the session writes them.
CatalogNames shown_names(CatalogView& session);

/// "s.f(integer,text)"
std::string shown_signature(CatalogView& session, const FunctionDescriptor& function);
inline std::string shown_type(CatalogView& session, Type type) {
    return shown_names(session).type(type);
}
inline std::string shown_routine(CatalogView& session, const FunctionDescriptor& function) {
    return shown_names(session).routine(function);
}

/// Stored SQL as the session would write it: names qualified where its search path needs it.
/// `pretty` leaves out redundant parentheses; `target`: what it is assigned to.
std::string shown_expression(CatalogView& session, std::string_view text,
                             const RelationDescriptor* table, bool pretty = false,
                             Type target = {});
/// With the final semicolon.
std::string shown_view(CatalogView& session, const RelationDescriptor& view, bool pretty = false);

}  // namespace aerolith
