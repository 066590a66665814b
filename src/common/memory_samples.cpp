#include "common/memory_samples.h"

#include <malloc.h>
#include <sys/mman.h>
#include <sys/random.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <cstring>
#include <new>

#include "common/memory_charge.h"
#include "common/process_memory.h"
#include "common/running_meter.h"

// Provided by jemalloc. Null in sanitizer builds and in some tests.
extern "C" void sdallocx(void*, std::size_t, int) __attribute__((weak));

namespace aerolith::memory_samples {
namespace {

constexpr std::size_t kPageBytes = 4096;
constexpr std::int64_t kLongestGap = kInterval * 3 / 2;

/// Maps the address of each sampled block to its charge: a radix tree with two levels and one slot for each page.
/// Lock-free. Only the slots of pages that the heap uses become resident.
class PageMap {
  public:
    using Slot = std::atomic<MemoryCharge*>;

    /// Returns the slot of `block`, or nullptr if it has none and `creates` is false or memory is exhausted.
    Slot* find(const void* block, bool creates) {
        const std::uintptr_t page = reinterpret_cast<std::uintptr_t>(block) / kPageBytes;
        if (page / kLeafSlots >= std::size(leaves_)) return nullptr;
        std::atomic<Slot*>& branch = leaves_[page / kLeafSlots];
        Slot* leaf = branch.load(std::memory_order_acquire);
        if (!leaf && creates) leaf = add_leaf(branch);
        return leaf ? leaf + page % kLeafSlots : nullptr;
    }

  private:
    static constexpr std::size_t kLeafSlots = 1 << 18;

    static Slot* add_leaf(std::atomic<Slot*>& branch) {
        constexpr std::size_t kBytes = kLeafSlots * sizeof(Slot);
        void* mapped = mmap(nullptr, kBytes, PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        if (mapped == MAP_FAILED) return nullptr;
        Slot* leaf = nullptr;
        if (branch.compare_exchange_strong(leaf, static_cast<Slot*>(mapped)))
            return static_cast<Slot*>(mapped);
        munmap(mapped, kBytes);
        return leaf;
    }

    std::atomic<Slot*> leaves_[1 << 18] = {};  // for addresses of 48 bits
};

constinit PageMap sampled_pages;
constinit thread_local std::int64_t bytes_until_sample = 0;
constinit thread_local std::uint64_t gap_state = 0;

/// Returns a random distance between samples, so that a client cannot arrange its blocks to fall between them
/// (xorshift64, Marsaglia 2003).
std::int64_t next_gap() {
    gap_state ^= gap_state << 13, gap_state ^= gap_state >> 7, gap_state ^= gap_state << 17;
    return kInterval / 2 + static_cast<std::int64_t>(gap_state % kInterval);
}

/// Returns the bytes that stand for the allocation of `size` bytes at which the countdown has ended, and restarts it.
std::int64_t take_weight(std::size_t size) {
    if (size >= kLongestGap) {
        const auto bytes = static_cast<std::int64_t>(size);
        bytes_until_sample += bytes;
        return bytes;
    }
    if (gap_state == 0) {
        if (getrandom(&gap_state, sizeof gap_state, GRND_NONBLOCK) < 0) gap_state = 0;
        gap_state |= 1;
        bytes_until_sample += next_gap();
    }
    std::int64_t weight = 0;
    for (; bytes_until_sample < 0; bytes_until_sample += next_gap()) weight += kInterval;
    return weight;
}

void destroy(MemoryCharge* charge) {
    if (!charge) return;
    charge->~MemoryCharge();
    std::free(charge);
}

[[gnu::noinline]] void* allocate_sample(std::size_t size, bool may_abort) {
    const std::int64_t weight = take_weight(size);
    StatementMeter* meter = running_meter;
    if (weight == 0 || !meter || !meter->owns_allocations() || !is_enabled())
        return std::malloc(size);
    if (may_abort) meter->request_memory(weight);
    void* block = nullptr;
    if (posix_memalign(&block, kPageBytes, size) != 0) return nullptr;
    PageMap::Slot* slot = sampled_pages.find(block, true);
    void* place = slot ? std::malloc(sizeof(MemoryCharge)) : nullptr;
    if (!place) return block;
    auto* charge = new (place) MemoryCharge(meter->use(), weight);
    // The slot is still in use if a library has released an earlier block with free().
    destroy(slot->exchange(charge));
    CacheFill::record(*meter, block, charge);
    return block;
}

inline void* allocate_block(std::size_t size, bool may_abort) {
    bytes_until_sample -= static_cast<std::int64_t>(size);
    if (bytes_until_sample < 0) [[unlikely]]
        return allocate_sample(size, may_abort);
    return std::malloc(size);
}

inline bool may_be_sample(const void* block) {
    return reinterpret_cast<std::uintptr_t>(block) % kPageBytes == 0;
}

[[gnu::noinline]] void free_aligned(void* block) {
    if (!block) return;
    PageMap::Slot* slot = sampled_pages.find(block, false);
    if (slot && slot->load(std::memory_order_relaxed)) destroy(slot->exchange(nullptr));
    std::free(block);
}

inline void free_block(void* block) {
    if (may_be_sample(block)) [[unlikely]]
        return free_aligned(block);
    std::free(block);
}

[[maybe_unused]] inline void free_sized_block(void* block, std::size_t size) {
    if (may_be_sample(block) || !sdallocx) [[unlikely]]
        return free_block(block);
    sdallocx(block, size, 0);
}

}  // namespace

bool is_enabled() {
#if defined(__SANITIZE_ADDRESS__)
    return false;
#else
    return process_memory::limit_bytes() != INT64_MAX;
#endif
}

void* allocate(std::size_t size) {
    return size > PTRDIFF_MAX / 2 ? nullptr : allocate_block(size, false);
}

void* reallocate(void* block, std::size_t size) {
    const std::size_t usable = block ? malloc_usable_size(block) : 0;
    if (block && size <= usable && size >= usable / 2) return block;
    void* moved = allocate(size);
    if (!moved || !block) return moved;
    std::memcpy(moved, block, std::min(usable, size));
    free_block(block);
    return moved;
}

void deallocate(void* block) {
    free_block(block);
}

}  // namespace aerolith::memory_samples

namespace aerolith {

struct CacheFill::Sample {
    Sample* next;
    void* block;
    MemoryCharge* charge;
};

CacheFill::CacheFill() : meter_(const_cast<StatementMeter*>(StatementMeter::running())) {
    if (meter_) outer_ = std::exchange(meter_->cache_fill_, this);
}

CacheFill::~CacheFill() {
    if (meter_) meter_->cache_fill_ = outer_;
    while (samples_) std::free(std::exchange(samples_, samples_->next));
}

void CacheFill::record(StatementMeter& meter, void* block, MemoryCharge* charge) {
    CacheFill* fill = meter.cache_fill_;
    if (void* place = fill ? std::malloc(sizeof(Sample)) : nullptr)
        fill->samples_ = new (place) Sample{fill->samples_, block, charge};
}

void CacheFill::give_to_node() {
    for (; samples_; std::free(std::exchange(samples_, samples_->next))) {
        // The slot has another value if the block has been freed.
        MemoryCharge* charge = samples_->charge;
        if (memory_samples::sampled_pages.find(samples_->block, false)
                ->compare_exchange_strong(charge, nullptr))
            memory_samples::destroy(charge);
    }
}

}  // namespace aerolith

[[gnu::noinline]] void* operator new(std::size_t size) {
    aerolith::StatementMeter* meter = aerolith::running_meter;
    if (meter && meter->needs_check(size)) [[unlikely]]
        meter->look(size);
#if defined(__SANITIZE_ADDRESS__)
    // The sanitizer's own operator, so that it still matches each delete with its new.
    void* block = operator new(size, std::nothrow);
#else
    void* block = aerolith::memory_samples::allocate_block(size, true);
#endif
    if (block) [[likely]]
        return block;
    if (meter) meter->fail_allocation(size);
    throw std::bad_alloc();
}

#if !defined(__SANITIZE_ADDRESS__)
[[gnu::noinline]] void* operator new[](std::size_t size) {
    return operator new(size);
}
[[gnu::noinline]] void operator delete(void* block) noexcept {
    aerolith::memory_samples::free_block(block);
}
[[gnu::noinline]] void operator delete[](void* block) noexcept {
    aerolith::memory_samples::free_block(block);
}
[[gnu::noinline]] void operator delete(void* block, std::size_t size) noexcept {
    aerolith::memory_samples::free_sized_block(block, size);
}
[[gnu::noinline]] void operator delete[](void* block, std::size_t size) noexcept {
    aerolith::memory_samples::free_sized_block(block, size);
}
#endif
