#pragma once

#include <map>
#include <string>
#include <vector>

#include "../choices.h"

namespace aerolith::testing {

/// The lists of shapes.txt, by name.
using Shapes = std::map<std::string, std::vector<std::string>>;
/// The column names of each table.
using Tables = std::map<std::string, std::vector<std::string>>;

/// Throws std::runtime_error if the file cannot be read.
Shapes read_shapes(const std::string& path);

/// Makes small random changes to SQL statements, by tokens and without knowledge of the grammar. The
/// text between dollar quotes is changed like any other. All arguments must outlive the object.
class Mutator {
  public:
    /// `donors`: statements from which parts are taken.
    Mutator(Choices& choices, const Shapes& shapes, const Tables& tables,
            const std::vector<std::string>& donors)
        : choices_(choices), shapes_(shapes), tables_(tables), donors_(donors) {}

    /// Returns one or more statements, which need not be valid.
    std::string mutate(const std::string& sql);

  private:
    using Tokens = std::vector<std::string>;

    void choose_table(const Tokens& tokens);
    void change(Tokens& tokens);
    void splice(Tokens& tokens);
    std::string shape(const std::string& list, const std::string& statement = {});

    Choices& choices_;
    const Shapes& shapes_;
    const Tables& tables_;
    const std::vector<std::string>& donors_;
    std::string table_;
    Tokens columns_;
};

}  // namespace aerolith::testing
