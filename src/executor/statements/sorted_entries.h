#pragma once

#include <deque>
#include <functional>
#include <vector>

#include "executor/parallel/crew.h"
#include "txn/sorted_run.h"

namespace aerolith {

/// Keys and values of one index as one thread comes by them.
class GatheredEntries {
  public:
    void add(std::string_view key, std::string_view value);
    std::size_t bytes() const { return bytes_; }

  private:
    friend class SortedEntries;

    /// Entries side by side: the sizes of key and value (u32), and their bytes.
    struct Block {
        explicit Block(std::size_t room)
            : bytes(std::make_unique_for_overwrite<char[]>(room)), room(room) {}

        std::unique_ptr<char[]> bytes;
        std::size_t room, size = 0;
    };

    std::vector<Block> blocks_;
    std::size_t count_ = 0, bytes_ = 0;
};

/// A sample sort of them: they are dealt into ranges of keys that are sorted within the processor's cache, and nothing
/// is left to merge. Memory is given back as it goes.
class SortedEntries final : public SortedRun {
  public:
    /// Once. The parts are used up.
    Status sort(std::deque<GatheredEntries> parts, const Crew& crew);

    Status read(const Reader& visit) const override;
    std::size_t count() const override { return count_; }
    std::size_t bytes() const override { return bytes_; }

  private:
    static void for_each_in(const GatheredEntries::Block& block, const auto& visit);
    /// The first keys of all ranges but the first.
    std::vector<std::string> choose_bounds(const std::deque<GatheredEntries>& parts) const;
    static GatheredEntries sort_range(std::vector<GatheredEntries> shares);

    std::vector<GatheredEntries> ranges_;
    std::size_t count_ = 0, bytes_ = 0;
};

}  // namespace aerolith
