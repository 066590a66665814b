#include "common/arena.h"

#include <algorithm>

#include "common/huge_pages.h"

namespace aerolith {

void* Arena::allocate_in_new_block(std::size_t size) {
    // A large arena switches to blocks backed by huge pages, which may leave up to a quarter of it unused.
    constexpr std::size_t kHugeBlock = 16u << 20;
    std::size_t bytes = std::max(reserved_ >= 4 * kHugeBlock ? kHugeBlock : block_bytes_, size);
    blocks_.push_back({std::make_unique_for_overwrite<char[]>(bytes), bytes});
    reserved_ += bytes;
    current_ = blocks_.back().bytes.get();
    prefer_huge_pages(current_, bytes);
    capacity_ = bytes;
    used_ = size;
    block_bytes_ = std::min<std::size_t>(block_bytes_ * 2, 1 << 20);
    return current_;
}

void Arena::clear() {
    if (blocks_.empty()) return;
    blocks_.resize(1);
    reserved_ = blocks_.front().size;
    current_ = blocks_.front().bytes.get();
    capacity_ = blocks_.front().size;
    used_ = 0;
}

}  // namespace aerolith
