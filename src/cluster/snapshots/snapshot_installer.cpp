#include "cluster/snapshots/snapshot_installer.h"

#include "cluster/snapshots/group_snapshot_source.h"

namespace aerolith {

StateResponse::StateResponse(const FetchState& fetch, RaftNode node, std::string request) {
    fetch(node, std::move(request), [slot = slot_](Result<std::string> body) {
        slot->body.emplace(std::move(body));
        slot->has_arrived = true;
    });
}

// Every other attempt goes to the leader, whose state is certain to reach the start of its log.
Status SnapshotInstaller::start(const std::vector<RaftNode>& others, RaftNode leader) {
    if (others.empty()) return {};
    source_ = attempts_ % 2 == 0 && leader != 0 ? leader : others[attempts_ / 2 % others.size()];
    ++attempts_;
    chunk_ = 0;
    return request_chunk(0);
}

Status SnapshotInstaller::request_chunk(std::uint64_t transfer) {
    const MinAppliedIndexes least{{group_, TRY(target_.min_index())}};
    response_.emplace(fetch_, source_,
                      ByteWriter().put(kGroupSnapshotTag).put(group_).take() +
                          encode_snapshot_request(transfer, chunk_, least));
    return {};
}

Result<bool> SnapshotInstaller::step() {
    if (!response_->get()) return false;
    const StateResponse response = *std::exchange(response_, std::nullopt);
    const Result<std::string>& body = *response.get();
    Status taken = body.ok() ? take_chunk(*body) : body.error().clone();
    if (!response_) job_.reset();
    TRY(std::move(taken));
    return true;
}

Status SnapshotInstaller::take_chunk(std::string_view response) {
    ByteReader reader(response);
    const Timestamp horizon{TRY(reader.get<std::uint64_t>())};
    const SnapshotChunk chunk = TRY(SnapshotChunk::decode(reader.rest()));
    if (chunk_ == 0) {
        if (!TRY(target_.begin_install(chunk, horizon))) return {};
        job_.emplace(jobs().begin("row copy", fmt::format("group {}", group_)));
    }
    TRY(target_.write_chunk(chunk));
    job_->advance(chunk.entries.size());
    ++chunk_;
    if (!chunk.is_last) return request_chunk(chunk.transfer);
    TRY(target_.finish_install(source_));
    attempts_ = 0;
    job_->finish();
    return {};
}

}  // namespace aerolith
