#pragma once

#include <string>
#include <vector>

#include "choices.h"

namespace aerolith::testing {

/// Changes and searches of one table, t, whose inverted indexes are named terms_*.
class IndexSource {
  public:
    /// How its rows lie.
    struct Table {
        std::string key_type, key_constraint, options;
    };
    /// Seeds take the ways in turn.
    static Table table(unsigned seed, bool is_ours);

    IndexSource(Choices& choices, Table table) : choices_(choices), table_(std::move(table)) {}

    std::vector<std::string> set_up();
    /// Of rows, indexes, the table or the transaction.
    std::string change();
    struct Search {
        std::string from, condition, order = "id";
    };
    Search search();

  private:
    using Shapes = std::vector<std::string>;
    /// One of them, with a part() for each %x in it.
    std::string one(const Shapes& shapes);
    std::string several(const Shapes& shapes, std::uint32_t most, const std::string& between);
    std::string part(char kind);
    std::string index(std::size_t number, const std::string& how);

    Choices& choices_;
    const Table table_;
    int operands_ = 0;  // of the statement; they have to end
};

}  // namespace aerolith::testing
