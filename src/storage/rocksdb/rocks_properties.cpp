#include "storage/rocksdb/rocks_properties.h"

#include <algorithm>

#include "common/varint.h"
#include "storage/cache/index_summary.h"
#include "storage/mvcc/mvcc_format.h"
#include "storage/rocksdb/rocks_watcher.h"

namespace aerolith {
namespace {

constexpr const char* kNewestStampProperty = "aerolith.newest_stamp";
constexpr const char* kIndexesProperty = "aerolith.indexes";
constexpr const char* kErasedProperty = "aerolith.erased";

class FilePropertyCollector final : public rocksdb::TablePropertiesCollector {
  public:
    FilePropertyCollector(Family family, const StagedStamps& stamps)
        : family_(family), stamps_(stamps) {}

    rocksdb::Status AddUserKey(const rocksdb::Slice& key_slice, const rocksdb::Slice& value,
                               rocksdb::EntryType type, rocksdb::SequenceNumber,
                               std::uint64_t) override {
        const std::string_view key = view(key_slice);
        if (type == rocksdb::kEntryRangeDeletion) {
            append_sized(erased_, key);
            append_sized(erased_, view(value));
            return {};
        }
        if (index_.entries > 0 && index_of_key(key) != index_.index) end_index();
        const std::string_view bound = key.substr(0, kBoundBytes);
        if (index_.entries++ == 0) {
            index_.index = index_of_key(key);
            index_.keys.start = bound;
        }
        last_size_ = bound.copy(last_, kBoundBytes);
        index_.bytes += key.size() + value.size();
        std::uint64_t stamp = 0;
        bool is_garbage = type == rocksdb::kEntryDelete;
        if (type == rocksdb::kEntryPut && family_ != Family::kState &&
            value.size() >= sizeof stamp) {
            stamp = stamps_.resolve(load_little<std::uint64_t>(value.data()));
            newest_ = std::max(newest_, stamp);
            is_garbage =
                family_ == Family::kHistory || (value.size() >= VersionHead::kBytes &&
                                                value[sizeof stamp] & VersionHead::kDeleted);
        }
        if (!is_garbage) return {};
        if (index_.garbage++ == 0) index_.garbage_keys.start = bound;
        last_garbage_size_ = bound.copy(last_garbage_, kBoundBytes);
        index_.newest_garbage = std::max(index_.newest_garbage, stamp);
        return {};
    }

    rocksdb::Status Finish(rocksdb::UserCollectedProperties* properties) override {
        if (index_.entries > 0) end_index();
        append_little((*properties)[kNewestStampProperty], newest_);
        (*properties)[kIndexesProperty] = indexes_;
        (*properties)[kErasedProperty] = erased_;
        return {};
    }
    rocksdb::UserCollectedProperties GetReadableProperties() const override { return {}; }
    const char* Name() const override { return kIndexesProperty; }

  private:
    /// Longer keys are represented by their prefix, which makes the ranges a little wider.
    static constexpr std::size_t kBoundBytes = 32;

    void end_index() {
        for (const std::uint64_t number : {std::uint64_t{index_.index}, index_.entries,
                                           index_.bytes, index_.garbage, index_.newest_garbage})
            append_varint(indexes_, number);
        append_sized(indexes_, index_.keys.start);
        append_sized(indexes_, {last_, last_size_});
        append_sized(indexes_, index_.garbage_keys.start);
        append_sized(indexes_, {last_garbage_, std::exchange(last_garbage_size_, 0)});
        index_ = {};
    }

    const Family family_;
    const StagedStamps& stamps_;
    std::uint64_t newest_ = 0;
    FileSummary::Index index_;
    char last_[kBoundBytes], last_garbage_[kBoundBytes];
    std::size_t last_size_ = 0, last_garbage_size_ = 0;
    std::string indexes_, erased_;
};

struct FilePropertyFactory final : rocksdb::TablePropertiesCollectorFactory {
    FilePropertyFactory(Family family, const StagedStamps& stamps)
        : family(family), stamps(stamps) {}
    rocksdb::TablePropertiesCollector* CreateTablePropertiesCollector(Context) override {
        return new FilePropertyCollector(family, stamps);
    }
    const char* Name() const override { return kIndexesProperty; }

    const Family family;
    const StagedStamps& stamps;
};

std::string_view property_of(const rocksdb::TableProperties& file, const char* name) {
    const auto found = file.user_collected_properties.find(name);
    return found == file.user_collected_properties.end() ? std::string_view() : found->second;
}

/// Reads two prefixes of keys as the span of all keys between them.
bool take_prefix_span(std::string_view& in, KeySpan& span) {
    std::string_view first, last;
    if (!take_sized(in, first) || !take_sized(in, last)) return false;
    span = {std::string(first), prefix_end(last)};
    return true;
}

}  // namespace

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> collect_file_properties(
    Family family, const StagedStamps& stamps) {
    return std::make_shared<FilePropertyFactory>(family, stamps);
}

bool may_have_newer(const rocksdb::TableProperties& file, std::uint64_t stamp,
                    const StagedStamps& stamps) {
    const std::string_view newest = property_of(file, kNewestStampProperty);
    return newest.size() != sizeof stamp ||
           stamps.resolve(load_little<std::uint64_t>(newest.data())) > stamp;
}

FileSummary summarize_file(const rocksdb::TableProperties& file, const StagedStamps& stamps) {
    FileSummary summary;
    summary.bytes = file.data_size + file.index_size + file.filter_size;
    const double stored_per_byte = static_cast<double>(summary.bytes) /
                                   static_cast<double>(file.raw_key_size + file.raw_value_size + 1);
    for (std::string_view rest = property_of(file, kIndexesProperty); !rest.empty();) {
        FileSummary::Index index;
        std::uint64_t id = 0;
        if (!take_varint(rest, id) || !take_varint(rest, index.entries) ||
            !take_varint(rest, index.bytes) || !take_varint(rest, index.garbage) ||
            !take_varint(rest, index.newest_garbage) || !take_prefix_span(rest, index.keys) ||
            !take_prefix_span(rest, index.garbage_keys))
            break;
        index.index = static_cast<std::uint32_t>(id);
        // RocksDB counts eight more bytes for each key.
        index.bytes = static_cast<std::uint64_t>(
            stored_per_byte * static_cast<double>(index.bytes + 8 * index.entries));
        index.newest_garbage = stamps.resolve(index.newest_garbage);
        summary.indexes.push_back(std::move(index));
    }
    std::string_view rest = property_of(file, kErasedProperty), start, end;
    while (take_sized(rest, start) && take_sized(rest, end))
        summary.erased.push_back({std::string(start), std::string(end)});
    return summary;
}

}  // namespace aerolith
