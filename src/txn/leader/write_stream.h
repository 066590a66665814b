#pragma once

#include "txn/commit_manager.h"

namespace aerolith {

/// One message of the writes that a gateway sends to the leader ahead of a commit.
struct WritePiece {
    /// What the leader knows about the writes of a piece.
    enum class Order : std::uint8_t {
        kAny,
        kSorted,      ///< they continue the ascending writes of CommitRequest::large_writes
        kLastSorted,  ///< and are the last of those
    };

    std::uint64_t offset = 0;  ///< the bytes of all earlier pieces
    std::string_view bytes;    ///< as in a WriteTransaction, cut anywhere
    Order order = Order::kAny;
};

/// Returns the writes of the request's entry if they are too many for one message, else nothing.
Result<std::string_view> entry_writes_ahead(const CommitRequest& request, std::size_t piece_bytes);

/// Encodes the large writes of the request and then entry_writes_ahead(), and passes them to `send` in pieces
/// of at most `piece_bytes`, up to the first error. Holds about one piece in memory. Repeating the call
/// yields the same pieces.
Status for_each_piece(const CommitRequest& request, std::size_t piece_bytes,
                      const std::function<Status(const WritePiece&)>& send);

}  // namespace aerolith
