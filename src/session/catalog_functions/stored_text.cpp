#include "session/catalog_functions/stored_text.h"

#include "planner/deparse/stored_sql.h"
#include "session/system_view_context.h"

namespace aerolith {

CatalogNames shown_names(CatalogView& session) {
    return {session.catalog(), session.search_path(), session.format().quotes_all_names};
}

std::string shown_expression(CatalogView& session, std::string_view text,
                             const RelationDescriptor* table, bool pretty, Type target) {
    CatalogNames names = shown_names(session);
    if (names.canonical()) return std::string(text);
    BindEnvironment binding = session.bind_environment();
    PrintOptions options{names, session.eval().format(), pretty};
    // Over a table's columns this is the place that allows most: what is stored has been checked
    // where it belongs.
    Result<StoredSql> printed =
        print_expression(text, table, ExprPlace::kOther, binding, options, target);
    return printed.ok() ? printed->text : std::string(text);
}

std::string shown_view(CatalogView& session, const RelationDescriptor& view, bool pretty) {
    BindEnvironment binding = session.bind_environment();
    CatalogNames names = shown_names(session);
    PrintOptions options{names, session.eval().format(), pretty};
    std::vector<std::string> columns;
    columns.reserve(view.columns.size());
    for (const ColumnDescriptor& column : view.columns) columns.push_back(column.name);
    Result<StoredSql> printed = print_query(view.view_sql, &columns, binding, options);
    return (printed.ok() ? printed->text : " " + view.view_sql) + ";";
}

std::string shown_signature(CatalogView& session, const FunctionDescriptor& function) {
    const CatalogNames names = shown_names(session);
    std::string text = names.routine(function) + "(";
    for (Oid type : function.input_types())
        text += (text.ends_with('(') ? "" : ",") + names.type({type});
    return text + ")";
}

}  // namespace aerolith
