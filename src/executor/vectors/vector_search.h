#pragma once

#include "executor/context.h"
#include "executor/vectors/vector_space.h"

namespace aerolith {

/// Searches a whole vector index as the statement's snapshot sees it: on this node, on the nodes that store its other
/// key ranges, and in the transaction's own writes. Returns nullopt if the cache of some range cannot answer. If the
/// transaction has changed some of the nearest entries, the result can have fewer entries than requested.
Result<std::optional<NearEntries>> search_vector_index(const VectorSpace& space,
                                                       const VectorQuery& query,
                                                       ExecContext& context);

/// The fields of FragmentRequest::kSearchVectors, which searches one key range on a node that stores it.
struct SearchVectors {
    VectorSpace space;
    VectorQuery query;
    void fields(auto& archive) { archive(space, query); }
};
struct SearchVectorsResponse {
    std::optional<NearEntries> nearest;  ///< see VectorCache::search()
    void fields(auto& archive) { archive(nearest); }
};

struct FragmentHost;

/// Answers the request of another node.
Result<SearchVectorsResponse> serve_vector_search(const SearchVectors& request,
                                                  const FragmentHost& host, CancelToken& cancel);

}  // namespace aerolith
