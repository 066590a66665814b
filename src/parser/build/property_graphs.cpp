#include "parser/ast/property_graph.h"
#include "parser/build/alter_table.h"
#include "parser/build/create_table.h"
#include "parser/build/graphs.h"
#include "parser/build/names.h"
#include "parser/build/select.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

ast::GraphLabel graph_properties(BuildContext& b, Cursor c) {
    ast::GraphLabel label;
    c.accept(sql::K_NO);
    c.accept(sql::K_PROPERTIES);
    if (c.is(sql::IDENT) && ident(b, c) != "are") b.syntax_error(c.token() - 1);
    label.has_all_columns = c.accept(sql::K_ALL) && c.accept(sql::K_COLUMNS);
    if (c.accept(sql::K_EXCEPT)) label.excluded = identifiers(b, c.enter());
    if (c.accept(sql::LP)) label.properties = targets(b, c);
    return label;
}

/// `label` has the properties that apply if the clause lists none.
ast::GraphLabel graph_label_clause(BuildContext& b, Cursor c, ast::GraphLabel label) {
    const bool is_default = c.accept(sql::K_DEFAULT);
    c.accept(sql::K_LABEL);
    const std::string_view name = is_default ? std::string_view() : ident(b, c);
    if (!c.done()) label = graph_properties(b, c.enter());
    label.name = name;
    return label;
}

ast::GraphEndpoint graph_endpoint(BuildContext& b, Cursor c) {
    ast::GraphEndpoint endpoint;
    if (c.accept(sql::K_KEY)) endpoint.columns = identifiers(b, c.enter());
    c.accept(sql::K_REFERENCES);
    endpoint.vertex = identifier_at(b, c);
    if (!c.done()) endpoint.referenced = identifiers(b, c.enter());
    return endpoint;
}

ast::GraphElementTable graph_element_table(BuildContext& b, Cursor c, bool is_edge) {
    ast::GraphElementTable element;
    element.is_edge = is_edge;
    element.table = relation_name(b, c.enter());
    element.alias = c.accept(sql::K_AS) ? ident(b, c) : element.table.name;
    if (c.accept(sql::K_KEY)) element.key = identifiers(b, c.enter());
    if (c.is(sql::K_SOURCE) != is_edge) b.syntax_error(c.token());
    if (c.accept(sql::K_SOURCE)) element.source = graph_endpoint(b, c.enter());
    if (c.accept(sql::K_DESTINATION)) element.destination = graph_endpoint(b, c.enter());
    // As in DuckPGQ, properties that precede the labels belong to those labels.
    ast::GraphLabel shared;
    if (c.is_rule(sql::RuleGraphProperties)) shared = graph_properties(b, c.enter());
    std::vector<ast::GraphLabel> labels;
    while (!c.done()) labels.push_back(graph_label_clause(b, c.enter(), shared));
    element.labels = labels.empty() ? b.one(shared) : b.list(labels);
    return element;
}

/// Reads any number of VERTEX TABLES and EDGE TABLES clauses.
ast::List<ast::GraphElementTable> graph_element_tables(BuildContext& b, Cursor& c) {
    std::vector<ast::GraphElementTable> elements;
    while (c.is_rule(sql::RuleGraphTables)) {
        Cursor list = c.enter();
        const Cursor kind = list.enter();
        const bool is_edge = kind.is(sql::K_EDGE) || kind.is(sql::K_RELATIONSHIP);
        for (; !list.done(); list.skip())
            if (list.is_rule()) elements.push_back(graph_element_table(b, list.peek(), is_edge));
    }
    return b.list(elements);
}

}  // namespace

ast::PropertyGraph* graph_definition(BuildContext& b, Cursor c) {
    auto* graph = b.make<ast::PropertyGraph>(b.place(c.token()));
    c = c.skipped(sql::PROPERTY_LA).skipped(sql::K_GRAPH).skipped(sql::LP);
    graph->elements = graph_element_tables(b, c);
    return graph;
}

const ast::Statement* create_property_graph(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreatePropertyGraphStatement>(b.place(c.token()));
    if (c.accept(sql::K_OR)) create->replace = c.accept(sql::K_REPLACE);
    create->persistence = persistence(c);
    c = c.skipped(sql::K_PROPERTY).skipped(sql::K_GRAPH);
    if (create->replace && c.is_rule(sql::RuleIfNotExists)) b.syntax_error(c.token());
    create->if_not_exists = flag(c, sql::RuleIfNotExists);
    create->graph = relation_name(b, c.enter());
    create->elements = graph_element_tables(b, c);
    return create;
}

const ast::Statement* alter_property_graph(BuildContext& b, Cursor c) {
    c = c.skipped(sql::K_PROPERTY).skipped(sql::K_GRAPH);
    const bool if_exists = flag(c, sql::RuleIfExists);
    auto* view = b.make<ast::RelationRef>(b.place(c.token()));
    view->name = relation_name(b, c.enter());
    if (!c.is_rule(sql::RuleGraphRelationAction))
        refuse(not_supported("changing the tables or labels with ALTER PROPERTY GRAPH",
                             b.place(c.token()))
                   .hint("Use CREATE OR REPLACE PROPERTY GRAPH."));
    return alter_relation(b, ast::ObjectType::kPropertyGraph, *view, if_exists, c);
}

}  // namespace aerolith::build
