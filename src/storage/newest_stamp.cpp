#include "storage/newest_stamp.h"

#include <algorithm>

#include "storage/mvcc_format.h"

namespace aerolith {
namespace {

constexpr const char* kProperty = "aerolith.newest_stamp";
constexpr const char* kAllLiveProperty = "aerolith.all_live";

class NewestStamp final : public rocksdb::TablePropertiesCollector {
  public:
    rocksdb::Status AddUserKey(const rocksdb::Slice&, const rocksdb::Slice& value,
                               rocksdb::EntryType type, rocksdb::SequenceNumber,
                               std::uint64_t) override {
        if (type == rocksdb::kEntryPut && value.size() >= sizeof newest_)
            newest_ = std::max(newest_, load_little<std::uint64_t>(value.data()));
        all_live_ = all_live_ && type == rocksdb::kEntryPut &&
                    value.size() >= VersionHead::kBytes &&
                    !(value[sizeof newest_] & VersionHead::kDeleted);
        return {};
    }
    rocksdb::Status Finish(rocksdb::UserCollectedProperties* properties) override {
        append_little((*properties)[kProperty], newest_);
        if (all_live_) (*properties)[kAllLiveProperty] = "1";
        return {};
    }
    rocksdb::UserCollectedProperties GetReadableProperties() const override { return {}; }
    const char* Name() const override { return kProperty; }

  private:
    std::uint64_t newest_ = 0;
    bool all_live_ = true;
};

struct Factory final : rocksdb::TablePropertiesCollectorFactory {
    rocksdb::TablePropertiesCollector* CreateTablePropertiesCollector(Context) override {
        return new NewestStamp;
    }
    const char* Name() const override { return kProperty; }
};

}  // namespace

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> note_newest_stamp() {
    return std::make_shared<Factory>();
}

bool may_have_newer(const rocksdb::TableProperties& file, std::uint64_t stamp) {
    const auto found = file.user_collected_properties.find(kProperty);
    return found == file.user_collected_properties.end() || found->second.size() != sizeof stamp ||
           load_little<std::uint64_t>(found->second.data()) > stamp;
}

bool may_have_deletions(const rocksdb::TableProperties& file) {
    return !file.user_collected_properties.contains(kAllLiveProperty);
}

}  // namespace aerolith
