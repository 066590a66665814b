#pragma once

#include "executor/context.h"

namespace aerolith {

/// A request for IndexKind::serve on a node that stores the keys that it reads.
struct HolderRequest {
    std::set<std::uint64_t> holders;  ///< the nodes that store `spans`
    std::vector<KeySpan> spans;
    std::string body;
};

/// Sends each request to one of its holders, all at the same time, and returns the responses in the same order. A holder
/// reads as the statement does, but SERIALIZABLE does not record these reads. A response is nullopt if the caller must
/// read the keys itself: the holder has failed or cannot be trusted, or the transaction has written too much.
Result<std::vector<std::optional<std::string>>> ask_index_holders(
    const IndexDescriptor& index, std::span<const HolderRequest> requests, ExecContext& context);

/// The fields of FragmentRequest::kReadIndex.
struct ReadIndex {
    std::string method;
    std::string view;  ///< see Transaction::export_view()
    std::string body;
    void fields(auto& archive) { archive(method, view, body); }
};

struct FragmentHost;

/// Answers the request of another node.
Result<std::string> serve_index_read(const ReadIndex& request, const FragmentHost& host,
                                     CancelToken& cancel);

}  // namespace aerolith
