#include "txn/protocol/write_stream.h"

#include "cluster/commands/write_transaction.h"

namespace aerolith {

Result<std::string_view> entry_writes_ahead(const CommitRequest& request, std::size_t piece_bytes) {
    const std::string_view writes = TRY(writes_of(request.entry));
    return writes.size() > piece_bytes ? writes : std::string_view();
}

Status for_each_piece(const CommitRequest& request, std::size_t piece_bytes,
                      const std::function<Status(const WriteChunk&)>& send) {
    std::uint64_t offset = 0;
    // Sends all but the last piece, and returns that.
    const auto send_full = [&](std::string_view bytes,
                               WriteChunk::Order order) -> Result<std::string_view> {
        for (; bytes.size() > piece_bytes; bytes.remove_prefix(piece_bytes), offset += piece_bytes)
            TRY(send({offset, bytes.substr(0, piece_bytes), order}));
        return bytes;
    };
    std::string unsent;
    if (request.large_writes) {
        TRY(request.large_writes([&](const EncodedWrite& write) -> Status {
            append_write(unsent, write);
            if (unsent.size() <= piece_bytes) return {};
            unsent.erase(0,
                         unsent.size() - TRY(send_full(unsent, WriteChunk::Order::kSorted)).size());
            return {};
        }));
    }
    if (!unsent.empty()) TRY(send({offset, unsent, WriteChunk::Order::kLastSorted}));
    offset += unsent.size();
    const std::string_view last =
        TRY(send_full(TRY(entry_writes_ahead(request, piece_bytes)), WriteChunk::Order::kAny));
    return last.empty() ? Status() : send({offset, last, WriteChunk::Order::kAny});
}

}  // namespace aerolith
