#include "storage/rocksdb/block_cuts.h"

#include <rocksdb/slice.h>

#include "runtime/background_work.h"

namespace aerolith {
namespace {

class CutAtSize final : public rocksdb::FlushBlockPolicy {
  public:
    explicit CutAtSize(std::size_t bytes) : bytes_(bytes) {}

    bool Update(const rocksdb::Slice& key, const rocksdb::Slice& value) override {
        BackgroundWork::maybe_yield();
        const std::size_t added = key.size() + value.size();
        const bool is_full = filled_ > 0 && (filled_ >= bytes_ || added >= bytes_);
        filled_ = is_full ? added : filled_ + added;
        return is_full;
    }

  private:
    const std::size_t bytes_;
    std::size_t filled_ = 0;
};

class CutAtSizeFactory final : public rocksdb::FlushBlockPolicyFactory {
  public:
    explicit CutAtSizeFactory(std::size_t bytes) : bytes_(bytes) {}
    const char* Name() const override { return "AerolithCutAtSize"; }
    rocksdb::FlushBlockPolicy* NewFlushBlockPolicy(const rocksdb::BlockBasedTableOptions&,
                                                   const rocksdb::BlockBuilder&) const override {
        return new CutAtSize(bytes_);
    }

  private:
    const std::size_t bytes_;
};

}  // namespace

std::shared_ptr<rocksdb::FlushBlockPolicyFactory> cut_blocks_at(std::size_t bytes) {
    return std::make_shared<CutAtSizeFactory>(bytes);
}

}  // namespace aerolith
