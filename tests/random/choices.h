#pragma once

#include <cstdint>
#include <functional>
#include <random>
#include <string>
#include <vector>

namespace aerolith::testing {

/// What a generator decides, one number after another: at random, or as it was recorded. 0 stands
/// for the simplest; a record that has ended goes on with zeros. So a record that is made shorter and
/// smaller makes something simpler.
class Choices {
  public:
    using Record = std::vector<std::uint32_t>;

    explicit Choices(unsigned seed) : random_(seed), at_random_(true) {}
    explicit Choices(Record record) : record_(std::move(record)) {}

    /// From 0 to `end` - 1.
    std::uint32_t below(std::uint32_t end);
    bool happens(std::uint32_t in_a_hundred) { return below(100) >= 100 - in_a_hundred; }
    template <class List>
    const auto& one_of(const List& list) {
        return *std::next(std::begin(list), below(static_cast<std::uint32_t>(std::size(list))));
    }
    /// Those taken so far.
    const Record& taken() const { return taken_; }

  private:
    std::mt19937 random_;
    bool at_random_ = false;
    Record record_, taken_;
};

/// The text with what `part` gives in the place of each % and the letter after it.
std::string fill_shape(const std::string& shape, const std::function<std::string(char)>& part);

/// The smallest record found for which `fails` still holds. REQUIRES: it holds for the one given.
Choices::Record shrink(Choices::Record record,
                       const std::function<bool(const Choices::Record&)>& fails);

}  // namespace aerolith::testing
