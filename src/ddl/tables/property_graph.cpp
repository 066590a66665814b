// CREATE PROPERTY GRAPH. It makes every default of the definition explicit, so that later changes of the tables' columns
// and constraints do not affect it, and stores it as the view SELECT FROM PROPERTY GRAPH (...).
// features/property_graphs validates it.
#include "catalog/property_graph.h"

#include "ddl/errors.h"
#include "ddl/handlers.h"
#include "ddl/names.h"

namespace aerolith {
namespace {

/// Supplies the defaults of a definition. Owns the syntax nodes that it creates.
class GraphDefaults {
  public:
    GraphDefaults(ast::List<ast::GraphElementTable> written, StatementContext& context)
        : context_(context), elements_(written.begin(), written.end()) {}

    Result<ast::List<ast::GraphElementTable>> complete() {
        for (ast::GraphElementTable& element : elements_) {
            const RelationPtr table = TRY(table_of(element));
            for (const ConstraintDescriptor& constraint : table->constraints)
                if (constraint.kind == 'p' && element.key.empty())
                    element.key = names_of(*table, constraint.columns);
            element.labels = TRY(complete_labels(element, *table));
        }
        for (ast::GraphElementTable& element : elements_) {
            if (!element.is_edge) continue;
            TRY(complete_endpoint(element, element.source));
            TRY(complete_endpoint(element, element.destination));
        }
        return ast::List<ast::GraphElementTable>(elements_);
    }

  private:
    template <class T>
    ast::List<T> keep(std::vector<T> items) {
        const auto owned = std::make_shared<const std::vector<T>>(std::move(items));
        kept_.push_back(owned);
        return *owned;
    }

    Result<RelationPtr> table_of(const ast::GraphElementTable& element) {
        RelationPtr table = TRY(find_relation(element.table, context_));
        if (table->sequence) return wrong_object_type(table->name, "table or view");
        kept_.push_back(table);
        return table;
    }

    ast::List<ast::Identifier> names_of(const RelationDescriptor& table,
                                        const std::vector<std::int16_t>& columns) {
        std::vector<ast::Identifier> names;
        for (const std::int16_t number : columns) names.push_back({table.column(number).name});
        return keep(std::move(names));
    }

    Status complete_endpoint(const ast::GraphElementTable& edge, ast::GraphEndpoint& endpoint) {
        const auto found =
            std::ranges::find(elements_, endpoint.vertex.name, &ast::GraphElementTable::alias);
        if (found == elements_.end() || found->is_edge) return {};  // fails the validation
        ast::GraphElementTable& vertex = *found;
        if (endpoint.columns.empty()) {
            const RelationPtr from = TRY(table_of(edge)), to = TRY(table_of(vertex));
            const auto leads_there = [&](const ConstraintDescriptor& constraint) {
                return constraint.kind == 'f' && constraint.referenced_table == to->oid;
            };
            if (std::ranges::count_if(from->constraints, leads_there) != 1)
                return error(SqlState::kInvalidObjectDefinition,
                             "edge table \"{}\" does not have exactly one foreign key to \"{}\"",
                             edge.alias, vertex.alias)
                    .hint("Write KEY (columns) REFERENCES table (columns).")
                    .at(endpoint.vertex.location);
            const ConstraintDescriptor& key = *std::ranges::find_if(from->constraints, leads_there);
            endpoint.columns = names_of(*from, key.columns);
            endpoint.referenced = names_of(*to, key.referenced_columns);
        }
        if (endpoint.referenced.empty()) endpoint.referenced = vertex.key;
        if (vertex.key.empty()) vertex.key = endpoint.referenced;  // as in DuckPGQ
        return {};
    }

    Result<std::vector<ast::Target>> all_columns(const RelationDescriptor& table,
                                                 ast::List<ast::Identifier> excluded) {
        for (const ast::Identifier& column : excluded) TRY(get_column(table, column.name));
        std::vector<ast::Target> properties;
        for (const ColumnDescriptor& column : table.columns) {
            if (column.dropped || std::ranges::count(excluded, column.name, &ast::Identifier::name))
                continue;
            ast::ColumnRef reference;
            reference.parts = keep<std::string_view>({column.name});
            properties.push_back({keep<ast::ColumnRef>({reference}).data()});
        }
        return properties;
    }

    Result<ast::List<ast::GraphLabel>> complete_labels(const ast::GraphElementTable& element,
                                                       const RelationDescriptor& table) {
        std::vector<ast::GraphLabel> labels;
        for (const ast::GraphLabel& label : element.labels) {
            std::vector<ast::Target> properties(label.properties.begin(), label.properties.end());
            if (label.has_all_columns) properties = TRY(all_columns(table, label.excluded));
            for (ast::Target& property : properties)
                if (const auto* column = property.expr->try_as<ast::ColumnRef>();
                    column && !column->star && property.alias.empty())
                    property.alias = column->parts.back();
            labels.push_back({label.name.empty() ? element.alias : label.name,
                              keep(std::move(properties)), false});
        }
        return keep(std::move(labels));
    }

    StatementContext& context_;
    std::vector<ast::GraphElementTable> elements_;
    std::vector<std::shared_ptr<const void>> kept_;
};

}  // namespace

Result<std::string> execute_create_property_graph(
    const ast::CreatePropertyGraphStatement& statement, StatementContext& context) {
    const std::string tag = "CREATE PROPERTY GRAPH";
    if (statement.persistence == ast::Persistence::kUnlogged)
        return Error(SqlState::kSyntaxError,
                     "property graphs cannot be unlogged because they do not have storage");
    const Oid schema = TRY(creation_schema(statement.graph, statement.persistence, context));
    if (const RelationPtr existing =
            context.catalog().find_relation(schema, statement.graph.name)) {
        if (!statement.replace) {
            TRY(context.skip_or_fail(statement.if_not_exists,
                                     error(SqlState::kDuplicateTable,
                                           "relation \"{}\" already exists", existing->name)));
            return tag;
        }
        TRY(require_property_graph(*existing));
    }
    GraphDefaults defaults(statement.elements, context);
    ast::PropertyGraph graph;
    graph.elements = TRY(defaults.complete());
    const ast::TableRef* const from = &graph;
    ast::SelectStatement query;
    query.from = {&from, 1};
    ast::CreateViewStatement view;
    view.view = statement.graph;
    view.persistence = statement.persistence;
    view.replace = statement.replace;
    view.query = &query;
    TRY(execute_create_view(view, context));
    return tag;
}

Result<std::string> execute_alter_property_graph(const ast::AlterPropertyGraphStatement&,
                                                 StatementContext&) {
    UNREACHABLE();  // the parser rejects these forms
}

}  // namespace aerolith
