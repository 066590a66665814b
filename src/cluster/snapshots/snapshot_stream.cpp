#include "cluster/snapshots/snapshot_stream.h"

#include "cluster/snapshots/group_snapshot_source.h"

namespace aerolith {

StateResponse::StateResponse(const FetchState& fetch, RaftNode node, std::string request) {
    fetch(node, std::move(request), [slot = slot_](Result<std::string> body) {
        slot->body.emplace(std::move(body));
        slot->has_arrived = true;
    });
}

// Every other attempt goes to the leader, whose state is certain to reach the start of its log.
Status TrustingStream::start(const std::vector<RaftNode>& others, RaftNode leader,
                             RaftIndex min_index) {
    source_ = attempts_ % 2 == 0 && leader != 0 ? leader : others[attempts_ / 2 % others.size()];
    ++attempts_;
    min_index_ = min_index;
    transfer_ = 0;
    request(0);
    return {};
}

void TrustingStream::request(std::uint32_t chunk) {
    chunk_ = chunk;
    response_.emplace(fetch_, source_,
                      ByteWriter().put(kGroupSnapshotTag).put(group_).take() +
                          encode_snapshot_request(transfer_, chunk_, {{group_, min_index_}}));
}

Result<std::optional<SnapshotStream::Chunk>> TrustingStream::poll() {
    const Result<std::string>* body = response_->get();
    if (!body) return std::optional<Chunk>();
    if (!body->ok()) return body->error().clone();
    ByteReader reader(**body);
    const Timestamp horizon{TRY(reader.get<std::uint64_t>())};
    SnapshotChunk chunk = TRY(SnapshotChunk::decode(reader.rest()));
    transfer_ = chunk.transfer;
    if (chunk.is_last) attempts_ = 0;
    return std::optional(Chunk{std::move(chunk), horizon, source_});
}

}  // namespace aerolith
