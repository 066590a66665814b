#include "storage/segments/segment_checkpoint.h"

#include <algorithm>
#include "common/assert.h"
#include "storage/encoding/crc32c.h"
#include "storage/encoding/fields.h"

// file    = (record('p' plan) | segment)*
// segment = record('s' start, end, digest, bytes of the records that follow) record(column)*
// record  = size (u32) CRC-32C (u32) bytes

namespace aerolith {
namespace {

constexpr std::size_t kFrameBytes = 8;
/// Nonzero, so that a run of zeros is not a valid empty record.
constexpr std::uint32_t kFrameSeed = 1;

}  // namespace

Result<SegmentCheckpoint> SegmentCheckpoint::open(Disk& disk, const std::string& path) {
    SegmentCheckpoint checkpoint;
    checkpoint.file_ = TRY(disk.open(path, OpenMode::kCreate));
    const std::uint64_t size = TRY(checkpoint.file_->size());
    for (;;) {
        if (checkpoint.end_ == size) return checkpoint;
        std::uint64_t offset = checkpoint.end_, digest = 0, bytes = 0;
        const Result<std::string> head = checkpoint.read(offset);
        if (!head.ok()) break;
        const std::string_view rest = std::string_view(*head).substr(1);
        if (head->starts_with('p')) {
            checkpoint.plan_ = rest;
            checkpoint.end_ = offset;
            continue;
        }
        KeySpan span;
        FieldReader reader(rest);
        reader(span.start, span.end, digest, bytes);
        if (!reader.finish().ok() || bytes > size - offset) break;
        checkpoint.end_ = offset + bytes;
        checkpoint.bounds_.insert({span.start, span.end});
        checkpoint.extents_[digest] = {offset, checkpoint.end_};
    }
    // Truncate durably: stale columns must never appear after the header of a different segment.
    TRY(checkpoint.file_->truncate(checkpoint.end_));
    TRY(checkpoint.file_->sync_data());
    return checkpoint;
}

Status SegmentCheckpoint::set_plan(std::string_view plan) {
    return write('p' + std::string(plan), end_);
}

void SegmentCheckpoint::align(KeySpan& span) const {
    if (const auto next = bounds_.upper_bound(span.start); next != bounds_.end())
        span.end = std::min(span.end, *next);
}

std::vector<std::string> SegmentCheckpoint::find(std::uint64_t digest) {
    const auto found = extents_.find(digest);
    if (found == extents_.end()) return {};
    std::vector<std::string> columns;
    for (auto [offset, end] = found->second; offset < end;) {
        Result<std::string> column = read(offset);
        if (!column.ok()) return {};
        columns.push_back(std::move(*column));
    }
    return columns;
}

Status SegmentCheckpoint::add(const Segment& segment) {
    DEBUG_ASSERT(std::ranges::count(segment.columns, nullptr) == 0);
    if (extents_.contains(segment.digest)) return {};
    std::uint64_t bytes = 0;
    for (const SegmentColumnPtr& column : segment.columns)
        bytes += kFrameBytes + column->bytes().size();
    TRY(write('s' + encode_fields(segment.span.start, segment.span.end, segment.digest, bytes),
              end_));
    std::uint64_t offset = std::exchange(end_, end_ + bytes);
    for (const SegmentColumnPtr& column : segment.columns) TRY(write(column->bytes(), offset));
    return {};
}

Result<std::string> SegmentCheckpoint::read(std::uint64_t& offset) {
    const auto corrupt = [] {
        return Error(SqlState::kDataCorrupted, "checkpoint of a columnar segment build is corrupt");
    };
    char frame[kFrameBytes] = {};
    TRY(file_->pread(frame, sizeof frame, offset));
    const auto size = load_little<std::uint32_t>(frame);
    offset += sizeof frame + size;
    if (offset > TRY(file_->size())) return corrupt();
    std::string record(size, '\0');
    TRY(file_->pread(record.data(), size, offset - size));
    if (crc32c(kFrameSeed, record) != load_little<std::uint32_t>(frame + sizeof size))
        return corrupt();
    return record;
}

Status SegmentCheckpoint::write(std::string_view record, std::uint64_t& offset) {
    std::string frame;
    append_little(frame, static_cast<std::uint32_t>(record.size()));
    append_little(frame, crc32c(kFrameSeed, record));
    TRY(file_->pwrite(frame, offset));
    TRY(file_->pwrite(record, offset + frame.size()));
    offset += frame.size() + record.size();
    return {};
}

}  // namespace aerolith
