#pragma once

#include <atomic>
#include <cstddef>

namespace aerolith {

/// Decides when the transactions of a node spill their writes. One transaction may buffer up to the limit. While all
/// transactions together buffer more than twice the limit, each may buffer only a sixteenth of it. Thread-safe.
class WriteMemory {
  public:
    explicit WriteMemory(std::size_t limit) : limit_(limit) {}

    std::size_t used() const { return used_.load(std::memory_order_relaxed); }

    /// The memory charged to one transaction.
    class Share {
      public:
        explicit Share(WriteMemory& memory) : memory_(memory) {}
        ~Share() { release(); }
        Share(const Share&) = delete;
        Share& operator=(const Share&) = delete;

        /// Records that the transaction buffers `bytes`. Returns false if it has to spill.
        bool grow_to(std::size_t bytes) {
            // Small transactions do not contend for the counter.
            return bytes <= memory_.limit_ && (bytes <= counted_ + kStep || count(bytes));
        }
        void release();

      private:
        static constexpr std::size_t kStep = 64 * 1024;
        bool count(std::size_t bytes);
        WriteMemory& memory_;
        std::size_t counted_ = 0;
    };

  private:
    const std::size_t limit_;
    std::atomic<std::size_t> used_{0};
};

}  // namespace aerolith
