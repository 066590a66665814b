#include "parser/ast/property_graph.h"
#include "parser/build/alter_table.h"
#include "parser/build/create_table.h"
#include "parser/build/graphs.h"
#include "parser/build/names.h"
#include "parser/build/select.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

bool is_edge_kind(Cursor kind) {
    return kind.is(sql::K_EDGE) || kind.is(sql::K_RELATIONSHIP);
}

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
    for (; c.is_rule(sql::RuleGraphTables); c.accept(sql::K_ADD)) {
        Cursor list = c.enter();
        const bool is_edge = is_edge_kind(list.enter());
        for (; !list.done(); list.skip())
            if (list.is_rule()) elements.push_back(graph_element_table(b, list.peek(), is_edge));
    }
    return b.list(elements);
}

void graph_label_action(BuildContext& b, Cursor c, ast::AlterPropertyGraphStatement& alter) {
    using enum ast::AlterPropertyGraphStatement::Action;
    std::vector<ast::GraphLabel> labels;
    alter.action = c.is(sql::K_ADD) ? kAddLabels : kDropLabel;
    while (c.accept(sql::K_ADD)) labels.push_back(graph_label_clause(b, c.enter(), {}));
    if (c.accept(sql::K_DROP) || c.accept(sql::K_ALTER)) {
        c.accept(sql::K_LABEL);
        alter.label = ident(b, c);
    }
    if (c.accept(sql::K_ADD)) {
        alter.action = kAddProperties;
        const std::uint32_t token = c.token();
        labels.push_back(graph_properties(b, c.enter()));
        if (labels.back().properties.empty()) b.syntax_error(token);
    } else if (c.accept(sql::K_DROP) && c.accept(sql::K_PROPERTIES)) {
        alter.action = kDropProperties;
        alter.names = identifiers(b, c.enter());
    }
    alter.labels = b.list(labels);
    alter.behavior = drop_behavior(c);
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
    auto* alter = b.make<ast::AlterPropertyGraphStatement>(b.place(c.token()));
    c = c.skipped(sql::K_PROPERTY).skipped(sql::K_GRAPH);
    alter->if_exists = flag(c, sql::RuleIfExists);
    alter->graph = relation_name(b, c.enter());
    if (c.is_rule(sql::RuleGraphRelationAction)) {
        auto* view = b.make<ast::RelationRef>(alter->graph.location);
        view->name = alter->graph;
        return alter_relation(b, ast::ObjectType::kPropertyGraph, *view, alter->if_exists, c);
    }
    if (c.accept(sql::K_ADD)) {
        alter->elements = graph_element_tables(b, c);
        return alter;
    }
    c.skip();  // DROP or ALTER
    alter->is_edge = is_edge_kind(c.enter());
    if (c.accept(sql::K_TABLES)) {
        alter->action = ast::AlterPropertyGraphStatement::Action::kDropTables;
        alter->names = identifiers(b, c.enter());
        alter->behavior = drop_behavior(c);
    } else {
        c.accept(sql::K_TABLE);
        alter->element = ident(b, c);
        graph_label_action(b, c.enter(), *alter);
    }
    return alter;
}

}  // namespace aerolith::build
