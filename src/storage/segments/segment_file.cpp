#include "storage/segments/segment_file.h"

#include <lz4.h>

#include "storage/encoding/crc32c.h"

namespace aerolith {

Result<std::shared_ptr<const SegmentFile>> SegmentFile::write(const Segment& segment, Disk& disk,
                                                              std::string path) {
    const auto written = std::make_shared<SegmentFile>(disk, std::move(path));
    const std::unique_ptr<File> file = TRY(disk.open(written->path_, OpenMode::kCreate));
    std::string stored;
    for (const SegmentColumnPtr& column : segment.columns) {
        const std::string& bytes = column->bytes();
        const auto size = static_cast<int>(bytes.size()), most = LZ4_compressBound(size);
        stored.resize(static_cast<std::size_t>(most));
        stored.resize(static_cast<std::size_t>(
            LZ4_compress_default(bytes.data(), stored.data(), size, most)));
        TRY(file->pwrite(stored, written->bytes_));
        written->extents_.push_back(
            {written->bytes_, stored.size(), bytes.size(), crc32c(0, stored)});
        written->bytes_ += stored.size();
    }
    return std::shared_ptr<const SegmentFile>(written);
}

SegmentFile::~SegmentFile() {
    (void)disk_.remove(path_);  // on failure, removed at the next start
}

Result<std::string> SegmentFile::read(File& file, const Extent& extent) const {
    const auto stored = std::make_unique_for_overwrite<char[]>(extent.stored_bytes);
    const std::size_t got = TRY(file.pread(stored.get(), extent.stored_bytes, extent.offset));
    std::string bytes(extent.bytes, '\0');
    const auto size = static_cast<int>(extent.bytes);
    if (got != extent.stored_bytes || crc32c(0, {stored.get(), got}) != extent.checksum ||
        LZ4_decompress_safe(stored.get(), bytes.data(), static_cast<int>(got), size) != size)
        return error(SqlState::kDataCorrupted, "columnar segment file \"{}\" is corrupt", path_);
    return bytes;
}

Result<SegmentPtr> SegmentFile::load(const Segment& segment, ColumnMask wanted) const {
    auto loaded = std::make_shared<Segment>(segment);
    const std::unique_ptr<File> file = TRY(disk_.open(path_, OpenMode::kRead));
    for (std::size_t column = 0; column < extents_.size(); ++column) {
        if (!wanted.has(column)) continue;
        std::string bytes = TRY(read(*file, extents_[column]));
        loaded->columns[column] =
            std::make_shared<const SegmentColumn>(segment.shape->column(column), std::move(bytes));
    }
    return SegmentPtr(std::move(loaded));
}

}  // namespace aerolith
