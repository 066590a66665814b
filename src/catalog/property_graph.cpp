#include "catalog/property_graph.h"

#include "catalog/tree_codec.h"

namespace aerolith {

Result<std::shared_ptr<const ast::PropertyGraph>> decode_property_graph(
    const RelationDescriptor& relation) {
    using Definition = std::shared_ptr<const ast::PropertyGraph>;
    if (relation.kind != RelationKind::kView || !relation.query) return Definition();
    const std::shared_ptr<const ast::Statement> query =
        TRY(decode_statement(relation.query->nodes));
    const ast::List<const ast::TableRef*> from = query->as<ast::SelectStatement>().from;
    if (from.size() != 1 || !from[0]->is<ast::PropertyGraph>()) return Definition();
    return Definition(query, &from[0]->as<ast::PropertyGraph>());
}

Status require_property_graph(const RelationDescriptor& relation) {
    if (TRY(decode_property_graph(relation))) return {};
    return error(SqlState::kWrongObjectType, "\"{}\" is not a property graph", relation.name);
}

}  // namespace aerolith
