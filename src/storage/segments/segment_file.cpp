#include "storage/segments/segment_file.h"

#include <lz4.h>

#include "storage/encoding/crc32c.h"

namespace aerolith {

SegmentFile::SegmentFile(const SegmentOptions& options, std::uint64_t number)
    : disk_(*options.disk), path_(fmt::format("{}/{}", options.directory, number)) {}

SegmentFile::~SegmentFile() {
    if (!is_kept_) (void)disk_.remove(path_);  // on failure, removed at the next start
}

Result<std::string> SegmentExtent::read() const {
    const auto corrupt = [this] {
        return error(SqlState::kDataCorrupted, "columnar segment file \"{}\" is corrupt",
                     file->path());
    };
    std::string stored(stored_bytes, '\0');
    const std::unique_ptr<File> opened = TRY(file->open(OpenMode::kRead));
    if (TRY(opened->pread(stored.data(), stored.size(), offset)) != stored.size() ||
        crc32c(0, stored) != checksum)
        return corrupt();
    if (stored_bytes == bytes) return stored;
    std::string plain(bytes, '\0');
    const auto size = static_cast<int>(bytes);
    if (LZ4_decompress_safe(stored.data(), plain.data(), static_cast<int>(stored_bytes), size) !=
        size)
        return corrupt();
    return plain;
}

Result<SegmentExtent> SegmentFileWriter::add(std::string_view bytes) {
    if (!open_) {
        file_ = std::make_shared<SegmentFile>(options_, number_);
        open_ = TRY(file_->open(OpenMode::kCreate));
    }
    // Each scan that misses the cache decompresses the part again, so compression must save a quarter.
    std::string compressed(bytes.size() * 3 / 4, '\0');
    compressed.resize(static_cast<std::size_t>(
        LZ4_compress_default(bytes.data(), compressed.data(), static_cast<int>(bytes.size()),
                             static_cast<int>(compressed.size()))));
    const std::string_view stored = compressed.empty() ? bytes : compressed;
    TRY(open_->pwrite(stored, end_));
    end_ += stored.size();
    return SegmentExtent{number_,      end_ - stored.size(), stored.size(),
                         bytes.size(), crc32c(0, stored),    file_};
}

Status SegmentExtents::store(const Segment& segment, SegmentFileWriter& writer) {
    if (!keys.file) keys = TRY(writer.add(segment.keys->encode()));
    columns.resize(segment.columns.size());
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (segment.built.has(i) && !columns[i].file)
            columns[i] = TRY(writer.add(segment.columns[i]->bytes()));
    return {};
}

Result<SegmentPtr> SegmentExtents::load(const Segment& segment, ColumnMask wanted,
                                        bool with_keys) const {
    auto loaded = std::make_shared<Segment>(segment);
    if (with_keys && !segment.keys->has_keys())
        loaded->keys = std::make_shared<const SegmentKeys>(segment.keys->ends(), TRY(keys.read()));
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (wanted.has(i) && !segment.columns[i])
            loaded->columns[i] = std::make_shared<const SegmentColumn>(segment.shape->column(i),
                                                                       TRY(columns[i].read()));
    return SegmentPtr(std::move(loaded));
}

std::size_t SegmentExtents::missing_bytes(const Segment& segment, ColumnMask wanted,
                                          bool with_keys) const {
    std::size_t bytes = with_keys && !segment.keys->has_keys() ? keys.bytes : 0;
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (wanted.has(i) && !segment.columns[i]) bytes += columns[i].bytes;
    return bytes;
}

std::size_t SegmentExtents::stored_bytes() const {
    std::size_t bytes = keys.stored_bytes;
    for (const SegmentExtent& column : columns) bytes += column.stored_bytes;
    return bytes;
}

}  // namespace aerolith
