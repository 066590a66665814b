#pragma once

#include <deque>
#include <vector>

#include "executor/parallel/worker_group.h"
#include "txn/writes/sorted_run.h"

namespace aerolith {

/// Compact storage for the fixed-size index entries collected by one thread, omitting the bytes that all entries share.
/// Entries of an integer index differ in only a few dozen bits, so they can be sorted as 64-bit or 128-bit integers.
class PackedEntries {
  public:
    struct Shape {
        std::size_t key_bytes = 0, entry_bytes = 0;
        bool operator==(const Shape&) const = default;
    };

    /// Adds `entries`, a concatenation of one or more key-value pairs of the given shape.
    void add(std::string_view entries, Shape shape);
    /// Returns the number of bytes that the entries will occupy in a commit.
    std::size_t bytes() const { return bytes_; }
    /// Passes every entry to `visit` and leaves this object empty.
    void drain(const std::function<void(std::string_view key, std::string_view value)>& visit);

    /// Sorts the entries of all per-thread buffers in `parts` into one run and empties `parts`. Returns nullptr and
    /// leaves `parts` unchanged if there are no entries, or if they differ in size or in more than 128 bits.
    static Result<std::unique_ptr<SortedRun>> sort(std::deque<PackedEntries>& parts,
                                                   const WorkerGroup& worker_group);

  private:
    struct Block {
        Shape shape;
        std::size_t count;
        std::string first;
        // Per byte position: the bits in which any entry differs from `first`
        std::string differing;
        std::string planes;  // per differing byte position: that byte of every entry
    };
    template <class Number>
    class Run;

    std::vector<Block> blocks_;
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
