#pragma once

#include <string>
#include <vector>

#include "choices.h"

namespace aerolith::testing {

/// Generates changes and searches of one table, t, whose inverted indexes are named terms_*.
class IndexSource {
  public:
    /// The physical layout of the table.
    struct Table {
        std::string key_type, key_constraint, options;
    };
    /// Returns the layout for a seed. Consecutive seeds cycle through the layouts.
    static Table table(unsigned seed, bool is_ours);

    IndexSource(Choices& choices, Table table) : choices_(choices), table_(std::move(table)) {}

    std::vector<std::string> set_up();
    /// Returns a statement that changes rows, indexes, the table or the transaction state.
    std::string change();
    struct Search {
        std::string from, condition, order = "id";
    };
    Search search();

  private:
    using Shapes = std::vector<std::string>;
    /// Returns one of the shapes, with each %x replaced by a part().
    std::string one(const Shapes& shapes);
    std::string several(const Shapes& shapes, std::uint32_t most, const std::string& between);
    std::string part(char kind);
    std::string index(std::size_t number, const std::string& how);

    Choices& choices_;
    const Table table_;
    int operands_ = 0;  // in the current statement; bounds its size
};

}  // namespace aerolith::testing
