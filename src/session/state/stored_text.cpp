#include "session/state/stored_text.h"
#include "ddl/catalog/catalog_view.h"

namespace aerolith {

CatalogNames shown_names(CatalogView& session) {
    return {session.catalog(), session.search_path(), session.format().quotes_all_names};
}

Result<std::string> shown_expression(CatalogView& session, const StoredTree& tree,
                                     const RelationDescriptor* table, bool pretty) {
    return print_tree(*tree, table, {shown_names(session), session.eval(), pretty});
}

Result<std::string> shown_view(CatalogView& session, const RelationDescriptor& view, bool pretty) {
    return TRY(shown_expression(session, view.query, &view, pretty)) + ";";
}

std::string shown_signature(CatalogView& session, const FunctionDescriptor& function) {
    const CatalogNames names = shown_names(session);
    std::string text = names.routine(function) + "(";
    for (Oid type : function.input_types())
        text += (text.ends_with('(') ? "" : ",") + names.type({type});
    return text + ")";
}

}  // namespace aerolith
