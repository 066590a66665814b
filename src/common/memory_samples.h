#pragma once

#include <cstddef>
#include <cstdint>

/// Attributes heap memory to its owners by sampling, as heap profilers do (tcmalloc's "sampling.md"). About every
/// 128 kB of allocations, one block is charged to the running statement with the weight of those 128 kB, until that
/// block is freed. Large blocks are charged with their size. The estimate is unbiased and, unlike the allocator's
/// per-thread counters, does not drift when one session frees what another has allocated.
///
/// A sampled block starts at a page boundary, so freeing nearly any other block costs one test of its address.
namespace aerolith::memory_samples {

inline constexpr std::int64_t kInterval = 128 * 1024;

/// Returns whether allocations are charged. That needs a memory limit, and a build without AddressSanitizer.
bool is_enabled();

/// Allocates like malloc(), and charges the running statement. Never aborts the statement, so C libraries may call it.
void* allocate(std::size_t size);
/// Resizes a block of allocate() like realloc().
void* reallocate(void* block, std::size_t size);
/// Frees a block of allocate() or malloc().
void deallocate(void* block);

}  // namespace aerolith::memory_samples

namespace aerolith {

class MemoryCharge;
class StatementMeter;

/// A scope in which the calling fiber builds an object of unknown size that may become an entry of a shared cache. The
/// statement is charged as usual, and so cannot build more than it may hold, until it calls give_to_node().
class CacheFill {
  public:
    CacheFill();
    CacheFill(const CacheFill&) = delete;
    ~CacheFill();

    /// Makes the node the owner of what the fiber has allocated in this scope so far.
    void give_to_node();
    /// Adds a sample to the innermost scope of `meter`, if there is one. For operator new.
    static void record(StatementMeter& meter, void* block, MemoryCharge* charge);

  private:
    struct Sample;

    StatementMeter* const meter_;
    CacheFill* outer_ = nullptr;
    Sample* samples_ = nullptr;
};

}  // namespace aerolith
