#include "cluster/snapshots/snapshot_installer.h"

namespace aerolith {

Status SnapshotInstaller::start(const std::vector<RaftNode>& others, RaftNode leader) {
    if (others.empty()) return {};
    TRY(stream_->start(others, leader, TRY(target_.min_index())));
    is_running_ = true;
    return {};
}

Result<bool> SnapshotInstaller::step() {
    Result<std::optional<SnapshotStream::Chunk>> chunk = stream_->poll();
    if (chunk.ok() && !*chunk) return false;
    Result<bool> continues = chunk.ok() ? take_chunk(**chunk) : chunk.take_error();
    is_running_ = continues.ok() && *continues;
    if (!is_running_) job_.reset();
    TRY(std::move(continues));
    return true;
}

Result<bool> SnapshotInstaller::take_chunk(const SnapshotStream::Chunk& chunk) {
    if (!job_) {
        if (!TRY(target_.begin_install(chunk.content, chunk.horizon))) return false;
        job_.emplace(jobs().begin("row copy", fmt::format("group {}", group_)));
    }
    TRY(target_.write_chunk(chunk.content));
    job_->advance(chunk.content.entries.size());
    if (!chunk.content.is_last) {
        stream_->request_next();
        return true;
    }
    TRY(target_.finish_install(chunk.source));
    job_->finish();
    return false;
}

}  // namespace aerolith
