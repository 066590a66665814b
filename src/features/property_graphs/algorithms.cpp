#include "features/property_graphs/algorithms.h"

#include <boost/graph/compressed_sparse_row_graph.hpp>
#include <boost/graph/incremental_components.hpp>
#include <boost/graph/page_rank.hpp>
#include <boost/property_map/function_property_map.hpp>
#include <cmath>
#include <numeric>

#include "types/array/array.h"

namespace aerolith {
namespace {

using CompactGraph =
    boost::compressed_sparse_row_graph<boost::directedS, boost::no_property, boost::no_property,
                                       boost::no_property, std::uint32_t, std::size_t>;

CompactGraph compact_graph(std::span<const Value> arguments) {
    std::vector<std::pair<std::uint32_t, std::uint32_t>> edges;
    for (auto element = ArrayView(arguments[1].as<std::string_view>()).elements();
         element.next();) {
        const auto edge = element.datum().as<std::int64_t>();
        edges.emplace_back(edge / kGraphVertexLimit - 1, edge % kGraphVertexLimit - 1);
    }
    return {boost::edges_are_unsorted_multi_pass, edges.begin(), edges.end(),
            static_cast<std::uint32_t>(arguments[0].as<std::int64_t>())};
}

/// Returns a property map over `values`. Its accesses are the points at which an algorithm can be cancelled.
template <class T>
auto cancellable_map(std::vector<T>& values, WorkCounter& work) {
    return boost::make_function_property_map<std::uint32_t, T&>(
        [data = values.data(), counter = &work](std::uint32_t vertex) -> T& {
            counter->add();
            return data[vertex];
        });
}

template <class T>
class VertexResults final : public SetSource {
  public:
    explicit VertexResults(std::vector<T> values) : values_(std::move(values)) {}

    Status next(EvalContext&, Chunk& out) override {
        out.size = std::min(kVectorSize, values_.size() - done_);
        std::copy_n(values_.data() + done_, out.size, out.columns[0].data<T>());
        done_ += out.size;
        return {};
    }

  private:
    const std::vector<T> values_;
    std::size_t done_ = 0;
};

/// Boost drops the rank of vertices without outgoing edges. Scaling its result gives the usual PageRank, which spreads
/// that rank over all vertices (Del Corso, Gulli and Romani 2005).
Result<std::unique_ptr<SetSource>> open_graph_ranks(EvalContext&,
                                                    std::span<const Value> arguments) {
    constexpr double kTolerance = 1e-9;
    const double damping = arguments[2].is_null() ? -1 : arguments[2].as<double>();
    if (!(damping >= 0 && damping < 1))
        return Error(SqlState::kInvalidParameterValue,
                     "damping factor of pagerank() must be at least 0 and less than 1");
    const CompactGraph graph = compact_graph(arguments);
    std::vector<double> ranks(num_vertices(graph)), scratch(ranks.size());
    // Each iteration multiplies the error by the damping factor.
    const auto iterations = 1 + static_cast<std::size_t>(std::log(kTolerance) / std::log(damping));
    WorkCounter work;
    if (!ranks.empty())
        boost::graph::page_rank(graph, cancellable_map(ranks, work),
                                boost::graph::n_iterations(iterations), damping,
                                num_vertices(graph), cancellable_map(scratch, work));
    const double sum = std::accumulate(ranks.begin(), ranks.end(), 0.0);
    for (double& rank : ranks) rank /= sum;
    return std::unique_ptr<SetSource>(std::make_unique<VertexResults<double>>(std::move(ranks)));
}

Result<std::unique_ptr<SetSource>> open_graph_components(EvalContext&,
                                                         std::span<const Value> arguments) {
    CompactGraph graph = compact_graph(arguments);
    std::vector<std::uint32_t> heights(num_vertices(graph)), parents(heights.size());
    WorkCounter work;
    boost::disjoint_sets sets(cancellable_map(heights, work), cancellable_map(parents, work));
    boost::initialize_incremental_components(graph, sets);
    boost::incremental_components(graph, sets);
    std::vector<std::int64_t> components;
    for (std::uint32_t vertex = 0; vertex < parents.size(); ++vertex)
        components.push_back(sets.find_set(vertex));
    return std::unique_ptr<SetSource>(
        std::make_unique<VertexResults<std::int64_t>>(std::move(components)));
}

constexpr SetFunctionSpec kGraphAlgorithms[] = {
    {.oid = kGraphRanksFunction,
     .signature =
         "aerolith.graph_ranks(bigint, bigint[], double precision) -> setof double precision",
     .summary = "Computes the result of pagerank(); for internal use.",
     .nulls = Nulls::kCalled,
     .open = open_graph_ranks},
    {.oid = kGraphComponentsFunction,
     .signature = "aerolith.graph_components(bigint, bigint[]) -> setof bigint",
     .summary = "Computes the result of weakly_connected_component(); for internal use.",
     .open = open_graph_components},
};

}  // namespace

std::span<const SetFunctionSpec> graph_algorithm_functions() {
    return kGraphAlgorithms;
}

}  // namespace aerolith
