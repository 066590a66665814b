#pragma once

#include <deque>
#include <vector>

#include "executor/parallel/crew.h"
#include "txn/sorted_run.h"

namespace aerolith {

/// Entries of one size as one thread comes by them, without the bytes in which they agree. Those of an index over
/// integers differ in a few dozen bits: they are sorted as numbers.
class PackedEntries {
  public:
    struct Shape {
        std::size_t key_bytes = 0, entry_bytes = 0;
        bool operator==(const Shape&) const = default;
    };

    /// `entries`: key and value of each, side by side; at least one.
    void add(std::string_view entries, Shape shape);
    /// That they will take in a commit.
    std::size_t bytes() const { return bytes_; }
    /// Gives them back, and forgets them.
    void drain(const std::function<void(std::string_view key, std::string_view value)>& visit);

    /// Null: there are none, or they differ in size or in more than 128 bits. Else the parts are used up.
    static Result<std::unique_ptr<SortedRun>> sort(std::deque<PackedEntries>& parts,
                                                   const Crew& crew);

  private:
    struct Block {
        Shape shape;
        std::size_t count;
        std::string first;
        std::string differing;  // for each byte of an entry: the bits in which any is not the first
        std::string planes;     // for each byte that has some: that byte of all entries
    };
    template <class Number>
    class Run;

    std::vector<Block> blocks_;
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
