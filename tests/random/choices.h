#pragma once

#include <cstdint>
#include <functional>
#include <random>
#include <string>
#include <vector>

namespace aerolith::testing {

/// The sequence of a generator's decisions, either random or replayed from a record. 0 is always the simplest
/// choice, and an exhausted record continues with zeros. A shorter record with smaller numbers therefore
/// generates a simpler test case.
class Choices {
  public:
    using Record = std::vector<std::uint32_t>;

    explicit Choices(unsigned seed) : random_(seed), at_random_(true) {}
    explicit Choices(Record record) : record_(std::move(record)) {}

    /// Returns the next choice, from 0 to `end` - 1.
    std::uint32_t below(std::uint32_t end);
    bool happens(std::uint32_t in_a_hundred) { return below(100) >= 100 - in_a_hundred; }
    template <class List>
    const auto& one_of(const List& list) {
        return *std::next(std::begin(list), below(static_cast<std::uint32_t>(std::size(list))));
    }
    /// Returns the choices made so far.
    const Record& taken() const { return taken_; }

  private:
    std::mt19937 random_;
    bool at_random_ = false;
    Record record_, taken_;
};

/// Returns `shape` with each % and the letter after it replaced by the result of `part` for that letter.
std::string fill_shape(const std::string& shape, const std::function<std::string(char)>& part);

/// Returns the smallest record found for which `fails` is still true. REQUIRES: `fails(record)` is true.
Choices::Record shrink(Choices::Record record,
                       const std::function<bool(const Choices::Record&)>& fails);

}  // namespace aerolith::testing
