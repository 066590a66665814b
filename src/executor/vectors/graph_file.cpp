#include "executor/vectors/graph_file.h"

#include "common/huge_pages.h"
#include "storage/encoding/crc32c.h"

namespace aerolith {
namespace {

// A file is a sequence of arrays in the CPU's byte order: a description, the number of segments, and the fields of each
// segment. An array is its size in bytes (u64), its elements and their CRC-32C (u32).
std::vector<char> description_of(const VectorSpace& space) {
    constexpr int kVersion = 1;  // Raise it when the fields or the format of codes change.
    const std::string text =
        fmt::format("vector graph {} {} {}", kVersion, space.operator_class, space.dimensions);
    return {text.begin(), text.end()};
}

class ArrayWriter {
  public:
    explicit ArrayWriter(File& file) : file_(file) {}

    bool has_read() const { return false; }
    void operator()(const auto&... values) { (write(values), ...); }
    Status finish() { return std::move(status_); }

  private:
    template <class T>
    void write(const std::vector<T>& values) {
        write_array(values.data(), values.size() * sizeof(T));
    }
    template <class T>
    void write(const T& value) {
        write_array(&value, sizeof value);
    }
    void write_array(const void* data, std::uint64_t bytes) {
        const std::uint32_t checksum = crc32c(0, {static_cast<const char*>(data), bytes});
        append(&bytes, sizeof bytes);
        append(data, bytes);
        append(&checksum, sizeof checksum);
    }
    void append(const void* data, std::size_t bytes) {
        if (status_.ok()) status_ = file_.pwrite({static_cast<const char*>(data), bytes}, offset_);
        offset_ += bytes;
    }

    File& file_;
    std::uint64_t offset_ = 0;
    Status status_;
};

class ArrayReader {
  public:
    ArrayReader(File& file, std::uint64_t size) : file_(file), size_(size) {}

    /// Returns whether all arrays so far were intact.
    bool has_read() const { return is_intact_; }
    void operator()(auto&... values) { (read(values), ...); }

  private:
    template <class T>
    void read(std::vector<T>& values) {
        std::uint64_t bytes = 0;
        std::uint32_t checksum = 0;
        take(&bytes, sizeof bytes);
        is_intact_ &= bytes <= size_ && bytes % sizeof(T) == 0;
        if (!is_intact_) return;
        values.reserve(bytes / sizeof(T));
        prefer_huge_pages(values.data(), bytes);
        values.resize(bytes / sizeof(T));
        take(values.data(), bytes);
        take(&checksum, sizeof checksum);
        is_intact_ &= checksum == crc32c(0, {reinterpret_cast<const char*>(values.data()), bytes});
    }
    template <class T>
    void read(T& value) {
        std::vector<T> one;
        read(one);
        is_intact_ &= one.size() == 1;
        if (is_intact_) value = one[0];
    }
    void take(void* to, std::size_t bytes) {
        const Result<std::size_t> got = file_.pread(static_cast<char*>(to), bytes, offset_);
        is_intact_ &= got.ok() && *got == bytes;
        offset_ += bytes;
    }

    File& file_;
    const std::uint64_t size_;
    std::uint64_t offset_ = 0;
    bool is_intact_ = true;
};

Status write_segments(Disk& disk, const std::string& path, const VectorSpace& space,
                      VectorSegments segments) {
    std::erase_if(segments, [](const auto& segment) { return !segment->has_graph(); });
    const std::unique_ptr<File> file = TRY(disk.open(path, OpenMode::kCreate));
    TRY(file->truncate(0));
    ArrayWriter writer(*file);
    writer(description_of(space), segments.size());
    for (const auto& segment : segments) segment->fields(writer);
    return writer.finish();
}

}  // namespace

Status write_graph_file(Disk& disk, const std::string& path, const VectorSpace& space,
                        const VectorSegments& segments) {
    const std::string unfinished = path + ".tmp";
    Status written = write_segments(disk, unfinished, space, segments);
    if (written.ok()) return disk.rename(unfinished, path);
    (void)disk.remove(unfinished);
    return written;
}

VectorSegments read_graph_file(Disk& disk, const std::string& path, const VectorSpace& space,
                               const std::function<bool(std::size_t bytes)>& admits) {
    const Result<std::unique_ptr<File>> file = disk.open(path, OpenMode::kRead);
    if (!file.ok()) return {};
    const Result<std::uint64_t> size = (*file)->size();
    if (!size.ok() || !admits(*size)) return {};
    ArrayReader reader(**file, *size);
    std::vector<char> description;
    std::size_t count = 0;
    reader(description, count);
    if (description != description_of(space)) return {};
    VectorSegments segments;
    while (segments.size() < count && reader.has_read())
        segments.emplace_back(std::make_shared<VectorSegment>())->fields(reader);
    return reader.has_read() ? segments : VectorSegments();
}

}  // namespace aerolith
