#pragma once

#include <deque>
#include <functional>
#include <vector>

#include "executor/parallel/worker_group.h"
#include "txn/writes/sorted_run.h"

namespace aerolith {

/// An append-only buffer of the index entries (keys and values) collected by one thread.
class IndexEntryBuffer {
  public:
    void add(std::string_view key, std::string_view value);
    std::size_t bytes() const { return bytes_; }

  private:
    friend class SortedEntries;

    /// Holds consecutive entries, each stored as key size (u32), value size (u32), key and value.
    struct Block {
        explicit Block(std::size_t room)
            : bytes(std::make_unique_for_overwrite<char[]>(room)), room(room) {}

        std::unique_ptr<char[]> bytes;
        std::size_t room, size = 0;
    };

    std::vector<Block> blocks_;
    std::size_t count_ = 0, bytes_ = 0;
};

/// Index entries sorted by a parallel sample sort. Entries are partitioned into key ranges that are each sorted within
/// the CPU cache, so no merge is needed. Input memory is freed as the sort proceeds.
class SortedEntries final : public SortedRun {
  public:
    /// Sorts the entries of the per-thread buffers `parts` on the threads of `worker_group`, consuming them. Must be called
    /// only once.
    Status sort(std::deque<IndexEntryBuffer> parts, const WorkerGroup& worker_group);

    Status read(const Reader& visit) const override;
    std::size_t count() const override { return count_; }
    std::size_t bytes() const override { return bytes_; }

  private:
    static void for_each_in(const IndexEntryBuffer::Block& block, const auto& visit);
    /// Returns the splitters: the first key of every range except the first.
    std::vector<std::string> choose_bounds(const std::deque<IndexEntryBuffer>& parts) const;
    static IndexEntryBuffer sort_range(std::vector<IndexEntryBuffer> shares);

    std::vector<IndexEntryBuffer> ranges_;
    std::size_t count_ = 0, bytes_ = 0;
};

}  // namespace aerolith
