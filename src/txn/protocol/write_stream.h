#pragma once

#include "txn/commit/commit_manager.h"

namespace aerolith {

/// One chunk of the writes that a session's node streams to the leader before a commit.
struct WriteChunk {
    /// The ordering guarantee for the writes in a chunk.
    enum class Order : std::uint8_t {
        kAny,
        kSorted,      ///< continues the key-ordered writes of CommitRequest::large_writes
        kLastSorted,  ///< the last chunk of the key-ordered writes
    };

    std::uint64_t offset = 0;  ///< total size of all earlier chunks
    std::string_view bytes;    ///< encoded as in a WriteTransaction; cut at any byte
    Order order = Order::kAny;
};

/// Returns the writes of the request's entry if they exceed `piece_bytes` and must be streamed; otherwise returns an
/// empty string.
Result<std::string_view> entry_writes_ahead(const CommitRequest& request, std::size_t piece_bytes);

/// Encodes the request's large writes followed by entry_writes_ahead(), and passes them to `send` in chunks of at most
/// `piece_bytes`. Stops at the first error. Holds about one chunk in memory. Repeating the call yields the same chunks.
Status for_each_piece(const CommitRequest& request, std::size_t piece_bytes,
                      const std::function<Status(const WriteChunk&)>& send);

}  // namespace aerolith
