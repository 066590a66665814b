#include "storage/segments/segment_manifest.h"

#include "storage/encoding/fields.h"
#include "storage/segments/record_prefix.h"

namespace aerolith {
namespace {

struct SegmentRecord {
    std::string program;
    KeySpan span;
    std::vector<RowShape::Column> shape;
    Timestamp newest;
    std::vector<std::uint32_t> block_ends;
    ColumnMask built;
    std::uint64_t digest = 0;
    SegmentExtents extents;
    SegmentExtent changes;

    void fields(auto& archive) {
        archive(program, span.start, span.end, shape, newest, block_ends, built.bits, digest,
                extents, changes);
    }
};

std::string segment_record_name(std::string_view start) {
    return std::string(kSegmentRecordPrefix) += start;
}

Result<std::shared_ptr<Delta>> read_stored_delta(const SegmentExtent& stored) {
    auto delta = std::make_shared<Delta>();
    if (!stored.file) return delta;
    const std::string bytes = TRY(stored.read());
    for (const RowChange& change : TRY(decode_fields<std::vector<RowChange>>(bytes)))
        delta->add(change);
    return delta;
}

/// `shape` is that of the previous record, which the segments of a table share.
Result<StoredSegment> open_segment_record(SegmentRecord record, const SegmentOptions& options,
                                          RowShapePtr& shape, std::set<std::uint64_t>& files) {
    std::map<std::uint64_t, std::shared_ptr<SegmentFile>> opened;
    const auto open = [&](SegmentExtent& extent) {
        if (extent.file_number == 0) return;
        std::shared_ptr<SegmentFile>& file = opened[extent.file_number];
        if (!file) file = std::make_shared<SegmentFile>(options, extent.file_number);
        extent.file = file;
    };
    open(record.extents.keys);
    open(record.changes);
    std::ranges::for_each(record.extents.columns, open);
    std::shared_ptr<Delta> delta = TRY(read_stored_delta(record.changes));
    for (const auto& [number, file] : opened) files.insert(number);
    if (!shape || shape->columns() != record.shape)
        shape = std::make_shared<const RowShape>(record.shape);
    Segment segment{std::move(record.span),
                    shape,
                    record.newest,
                    std::make_shared<const SegmentKeys>(std::move(record.block_ends)),
                    std::vector<SegmentColumnPtr>(shape->size()),
                    record.built,
                    record.digest};
    return StoredSegment{std::make_shared<const Segment>(std::move(segment)),
                         std::make_shared<const SegmentExtents>(std::move(record.extents)),
                         std::move(delta)};
}

}  // namespace

Result<std::vector<StoredSegment>> SegmentManifest::load(std::set<std::uint64_t>& files) {
    std::vector<StoredSegment> segments;
    const KeySpan all = KeySpan::of_prefix(kSegmentRecordPrefix);
    const auto records = store_.iterate(Family::kState, all.start, all.end);
    RowShapePtr shape;
    for (records->seek(all.start); records->valid(); records->next()) {
        Result<SegmentRecord> record = decode_fields<SegmentRecord>(records->value());
        if (record.ok() && record->program == options_.program && options_.uses_files()) {
            const bool has_changes = record->changes.file_number != 0;
            if (auto stored = open_segment_record(std::move(*record), options_, shape, files);
                stored.ok()) {
                segments.push_back(std::move(*stored));
                // The file with the changes has been read and deleted.
                if (!has_changes) continue;
            }
        }
        TRY(remove(records->key().substr(all.start.size())));
    }
    TRY(records->status());
    return segments;
}

Status SegmentManifest::add(const StoredSegment& stored, const SegmentExtent& changes) {
    const Segment& segment = *stored.segment;
    const auto batch = store_.new_batch();
    batch->put(Family::kState, segment_record_name(segment.span.start),
               encode_fields(SegmentRecord{options_.program, segment.span, segment.shape->columns(),
                                           segment.newest, segment.keys->ends(), segment.built,
                                           segment.digest, *stored.extents, changes}));
    return store_.write(*batch);
}

Status SegmentManifest::remove(std::string_view start) {
    const auto batch = store_.new_batch();
    batch->erase(Family::kState, segment_record_name(start));
    has_unflushed_removals_ = true;
    return store_.write(*batch);
}

Status SegmentManifest::clear() {
    const KeySpan all = KeySpan::of_prefix(kSegmentRecordPrefix);
    const auto records = store_.iterate(Family::kState, all.start, all.end);
    for (records->seek(all.start); records->valid(); records->next())
        TRY(remove(records->key().substr(all.start.size())));
    return records->status();
}

Status SegmentManifest::flush_removals() {
    if (has_unflushed_removals_) TRY(store_.flush());
    has_unflushed_removals_ = false;
    return {};
}

}  // namespace aerolith
