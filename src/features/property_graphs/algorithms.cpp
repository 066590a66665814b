#include "features/property_graphs/from_items.h"

#include <boost/graph/compressed_sparse_row_graph.hpp>
#include <boost/graph/incremental_components.hpp>
#include <boost/graph/page_rank.hpp>
#include <cmath>
#include <numeric>

#include "features/property_graphs/element_rows.h"
#include "functions/registry.h"
#include "functions/set/value_rows.h"
#include "planner/bind/expr/expr.h"
#include "planner/logical/make.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

constexpr Oid kGraphRanksFunction = 16311, kGraphComponentsFunction = 16312;
using CompactGraph =
    boost::compressed_sparse_row_graph<boost::directedS, boost::no_property, boost::no_property,
                                       boost::no_property, std::uint32_t, std::size_t>;

CompactGraph compact_graph(std::span<const Value> arguments) {
    std::vector<std::pair<std::uint32_t, std::uint32_t>> edges;
    for (auto ends = ArrayView(arguments[1].as<std::string_view>()).elements(); ends.next();) {
        const auto source = ends.datum().as<std::int64_t>();
        ends.next();
        edges.emplace_back(source - 1, ends.datum().as<std::int64_t>() - 1);
    }
    return {boost::edges_are_unsorted_multi_pass, edges.begin(), edges.end(),
            static_cast<std::uint32_t>(ArrayView(arguments[0].as<std::string_view>()).size())};
}

auto by_vertex(auto& values) {
    return boost::make_iterator_property_map(values.begin(), boost::identity_property_map());
}

/// Boost drops the rank of vertices without outgoing edges. Scaling its result gives the usual PageRank, which spreads
/// that rank over all vertices (Del Corso, Gulli and Romani 2005).
Result<std::unique_ptr<SetSource>> open_graph_ranks(EvalContext& eval,
                                                    std::span<const Value> arguments) {
    constexpr double kTolerance = 1e-9;
    const double damping = arguments[2].is_null() ? -1 : arguments[2].as<double>();
    if (!(damping >= 0 && damping < 1))
        return Error(SqlState::kInvalidParameterValue,
                     "damping factor of pagerank() must be at least 0 and less than 1");
    const CompactGraph graph = compact_graph(arguments);
    std::vector<double> ranks(num_vertices(graph)), scratch(ranks.size());
    // Each iteration multiplies the error by the damping factor.
    auto iterations = 1 + static_cast<std::size_t>(std::log(kTolerance) / std::log(damping));
    Status status;
    const auto is_done = [&](const auto&, const auto&) {
        status = eval.check_interrupts();
        return !status.ok() || iterations-- == 0;
    };
    if (!ranks.empty())
        boost::graph::page_rank(graph, by_vertex(ranks), is_done, damping, num_vertices(graph),
                                by_vertex(scratch));
    TRY(std::move(status));
    const double sum = std::accumulate(ranks.begin(), ranks.end(), 0.0);
    PendingRows rows;
    for (const double rank : ranks) rows.push_back({Value::of({type_oid::kFloat8}, rank / sum)});
    return listed_rows(std::move(rows));
}

Result<std::unique_ptr<SetSource>> open_graph_components(EvalContext&,
                                                         std::span<const Value> arguments) {
    CompactGraph graph = compact_graph(arguments);
    std::vector<std::uint32_t> heights(num_vertices(graph)), parents(heights.size());
    boost::disjoint_sets sets(by_vertex(heights), by_vertex(parents));
    boost::initialize_incremental_components(graph, sets);
    boost::incremental_components(graph, sets);
    PendingRows rows;
    for (std::uint32_t vertex = 0; vertex < num_vertices(graph); ++vertex)
        rows.push_back({Value::int8(sets.find_set(vertex))});
    return listed_rows(std::move(rows));
}

constexpr SetFunctionSpec kGraphAlgorithms[] = {
    {.oid = kGraphRanksFunction,
     .signature =
         "aerolith.graph_ranks(bigint[], bigint[], double precision) -> setof double precision",
     .summary = "Computes the result of pagerank(); for internal use.",
     .nulls = Nulls::kCalled,
     .open = open_graph_ranks},
    {.oid = kGraphComponentsFunction,
     .signature = "aerolith.graph_components(bigint[], bigint[]) -> setof bigint",
     .summary = "Computes the result of weakly_connected_component(); for internal use.",
     .open = open_graph_components},
};

constexpr Type kVertexNumberType{type_oid::kInt8}, kVertexNumbersType{type_oid::kInt8Array};
constexpr std::size_t kGraphNameArguments = 3;

/// Other calls are left to the user-defined functions of the same name.
bool names_graph_and_labels(const ast::FunctionCall& call) {
    const auto is_name = [](const ast::FunctionArgument& argument) {
        const auto* name = argument.value->try_as<ast::ColumnRef>();
        return name && !name->star;
    };
    const std::size_t most = kGraphNameArguments + (call.name.base() == "pagerank");
    return call.arguments.size() >= kGraphNameArguments && call.arguments.size() <= most &&
           !call.distinct && !call.variadic && call.order_by.empty() &&
           std::ranges::all_of(call.arguments, &std::string_view::empty,
                               &ast::FunctionArgument::name) &&
           std::ranges::all_of(call.arguments.first(kGraphNameArguments), is_name) &&
           call.arguments[0].value->as<ast::ColumnRef>().parts.size() <= 2 &&
           call.arguments[1].value->as<ast::ColumnRef>().parts.size() == 1 &&
           call.arguments[2].value->as<ast::ColumnRef>().parts.size() == 1;
}

const ast::FunctionCall& algorithm_call(const ast::TableRef& ref) {
    return ref.as<ast::FunctionRef>().functions.front().call->as<ast::FunctionCall>();
}

const ast::ColumnRef& name_argument(const ast::FunctionCall& call, std::size_t position) {
    return call.arguments[position].value->as<ast::ColumnRef>();
}

/// Builds this plan:
///   WITH v AS (SELECT *, row_number() OVER () AS n FROM vertices)
///   SELECT ... FROM v JOIN f(ARRAY(SELECT n FROM v), ARRAY(SELECT ARRAY[a.n, b.n] FROM edges, v a, v b), ...) WITH ORDINALITY
class AlgorithmPlanner {
  public:
    AlgorithmPlanner(BindContext& context, const GraphSchema& graph)
        : context_(context), graph_(graph), inside_(context, *graph.view->query) {}

    /// `call` lacks its first two arguments. The plan has the columns `properties` and that of `call`.
    Result<LogicalPtr> plan(const ElementTables& vertex_tables, const ElementTables& edge_tables,
                            const std::vector<OutputColumn>& properties, SetFunctionItem call) {
        ElementRows vertices = TRY(vertex_rows(context_, graph_, vertex_tables, properties));
        identity_ = std::move(vertices.identity);
        auto window = make_above<LogicalWindow>(std::move(vertices.plan));
        number_ = context_.new_output("number", kVertexNumberType);
        window->calls.push_back(
            {number_,
             make_expr(ExprKind::kWindow, kVertexNumberType, {}, -1,
                       WindowCall{.function = Registry::instance().windows("row_number")[0]})});
        columns_ = typed_output_columns(*window);
        auto with = make_above<LogicalCte>(std::move(window));
        with->cte = cte_ = context_.ctes.new_id();
        with->name = "vertices";
        with->columns = output_columns(with->child());

        call.arguments.insert(call.arguments.begin(), TRY(edge_array(edge_tables)));
        VertexScan counted = scan();
        call.arguments.insert(call.arguments.begin(),
                              subquery_of(context_, SubqueryKind::kArray, kVertexNumbersType,
                                          std::move(counted.plan), std::move(counted.number)));
        auto results = std::make_unique<LogicalSetFunction>();
        results->alias = call.columns[0].name;
        results->ordinality = context_.new_output("number", kVertexNumberType);
        std::vector<ProjectItem> items = pass_through(call.columns);
        results->items.push_back(std::move(call));
        VertexScan all = scan();
        for (const OutputColumn& property : properties)
            items.push_back({context_.new_output(property.name, property.type),
                             make_column(all.columns.at(property.id))});
        ExprPtr matches =
            make_comparison("=", std::move(all.number), make_column(*results->ordinality));
        with->children.push_back(
            project_above(make_join(JoinKind::kInner, std::move(all.plan), std::move(results),
                                    expr_list(std::move(matches))),
                          std::move(items)));
        return LogicalPtr(std::move(with));
    }

  private:
    struct VertexScan {
        LogicalPtr plan;
        ElementIdentity identity;
        std::map<ColumnId, OutputColumn> columns;  // by their ids in the definition
        ExprPtr number;
    };

    VertexScan scan() {
        auto rows = std::make_unique<LogicalCteScan>();
        rows->cte = cte_;
        rows->alias = "vertices";
        VertexScan scan{nullptr, identity_};
        for (const OutputColumn& column : columns_)
            scan.columns[column.id] =
                rows->columns.emplace_back(context_.new_output(column.name, column.type));
        scan.identity.table = scan.columns.at(identity_.table.id);
        for (auto& [slot, column] : scan.identity.key) column = scan.columns.at(column.id);
        scan.number = make_column(scan.columns.at(number_.id));
        scan.plan = std::move(rows);
        return scan;
    }

    Result<ExprPtr> edge_array(const ElementTables& tables) {
        std::vector<EdgeUse> uses;
        for (const std::size_t table : tables)
            if (identity_.tables.contains(graph_.elements[table].source) &&
                identity_.tables.contains(graph_.elements[table].destination))
                uses.push_back({table});
        ElementRows edges = TRY(edge_rows(context_, graph_, uses, {}, false));
        std::vector<ExprPtr> ends;
        for (const ElementIdentity* end : {&edges.left, &edges.right}) {
            VertexScan vertex = scan();
            ends.push_back(std::move(vertex.number));
            std::vector<ExprPtr> same = TRY(same_element(context_, graph_, *end, vertex.identity));
            edges.plan = filter_above(
                make_join(JoinKind::kInner, std::move(edges.plan), std::move(vertex.plan), {}),
                std::move(same));
        }
        return subquery_of(context_, SubqueryKind::kArray, kVertexNumbersType,
                           std::move(edges.plan),
                           make_expr(ExprKind::kArray, kVertexNumbersType, std::move(ends)));
    }

    BindContext& context_;
    const GraphSchema& graph_;
    const InsideTree inside_;
    std::uint32_t cte_ = 0;
    std::vector<OutputColumn> columns_;  // of the definition of the WITH query
    ElementIdentity identity_;
    OutputColumn number_;
};

Result<LogicalPtr> bind_graph_algorithm(BindContext& context, const ast::TableRef& ref,
                                        Scope& scope) {
    constexpr double kDefaultDamping = 0.85;
    const ast::FunctionCall& syntax = algorithm_call(ref);
    const ast::ColumnRef& name = name_argument(syntax, 0);
    const GraphSchema graph =
        TRY(GraphSchema::open(context,
                              {.schema = name.parts.size() > 1 ? name.parts[0] : "",
                               .name = name.parts.back(),
                               .location = name.location},
                              ref, scope));
    ElementTables tables[2];
    for (const bool is_edge : {false, true}) {
        const ast::ColumnRef& argument = name_argument(syntax, 1 + is_edge);
        const ast::LabelExpr label{.name = argument.parts[0], .location = argument.location};
        tables[is_edge] = TRY(graph.matching(&label, is_edge));
    }
    std::vector<OutputColumn> properties;
    for (const VariableProperty& property : graph.new_properties(context, tables[0])) {
        TRY(property.check_usable());
        properties.push_back(property.column);
    }

    TableRecord written;
    written.parts.emplace_back().relation = graph.view->oid;
    const bool ranks = syntax.name.base() == "pagerank";
    SetFunctionItem call;
    call.function =
        Registry::instance().set(ranks ? kGraphRanksFunction : kGraphComponentsFunction);
    call.columns.push_back(ranks ? context.new_output("pagerank", {type_oid::kFloat8})
                                 : context.new_output("componentid", kVertexNumberType));
    if (syntax.arguments.size() > kGraphNameArguments) {
        ExprPtr damping = TRY(
            bind_expr(context, *syntax.arguments.back().value, scope, ExprPlace::kFunctionInFrom));
        call.arguments.push_back(
            TRY(context.coercer.coerce_clause(std::move(damping), type_oid::kFloat8, "pagerank")));
        written.values.push_back(call.arguments[0]->clone());
    } else if (ranks) {
        call.arguments.push_back(make_constant(Value::of({type_oid::kFloat8}, kDefaultDamping)));
    }
    LogicalPtr rows = TRY(
        AlgorithmPlanner(context, graph).plan(tables[0], tables[1], properties, std::move(call)));
    std::vector<ProjectItem> columns = pass_through(typed_output_columns(*rows));
    std::ranges::rotate(columns, columns.begin() + 1);
    return add_from_item(context, ref, std::move(rows), std::move(columns), std::move(written),
                         scope);
}

void print_graph_algorithm(const ast::TableRef& ref, const TableRecord& table,
                           const FromItemPrinter& printer) {
    const ast::FunctionCall& call = algorithm_call(ref);
    printer.out +=
        fmt::format("{}({}, {}, {}", call.name.base(), printer.relation(table.parts[0].relation),
                    printer.quoted(name_argument(call, 1).parts[0]),
                    printer.quoted(name_argument(call, 2).parts[0]));
    for (const ExprPtr& value : table.values) printer.out += ", " + printer.value(*value, true);
    printer.out += ')';
}

}  // namespace

FromItem graph_algorithm_item(std::string_view name) {
    return {.name = name,
            .bind = bind_graph_algorithm,
            .print = print_graph_algorithm,
            .accepts = names_graph_and_labels};
}

std::span<const SetFunctionSpec> graph_algorithm_functions() {
    return kGraphAlgorithms;
}

}  // namespace aerolith
