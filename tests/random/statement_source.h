#pragma once

#include <map>
#include <random>
#include <string>
#include <vector>

namespace aerolith::testing {

/// Generates the statements of one session that randomly creates, alters, fills and reads tables, inside and
/// outside transactions. Most statements are valid. The same seed generates the same statements.
class StatementSource {
  public:
    explicit StatementSource(unsigned seed) : random_(seed) {}

    std::string next();
    /// Reports that the last statement failed, so that later ones do not rely on its effects and an aborted
    /// transaction ends soon.
    void note_failure();
    /// Returns the tables that the generator believes to exist.
    std::vector<std::string> tables() const;

  private:
    using Columns = std::map<std::string, std::string>;  // name, type
    using Tables = std::map<std::string, Columns>;

    int below(int end) { return std::uniform_int_distribution<int>(0, end - 1)(random_); }
    bool happens(double probability) {
        return std::uniform_real_distribution<double>()(random_) < probability;
    }
    template <class List>
    const auto& one_of(const List& list) {
        return *std::next(std::begin(list), below(static_cast<int>(std::size(list))));
    }
    std::string word(std::initializer_list<const char*> words) { return one_of(words); }

    std::string value(const std::string& type);
    std::string condition(const Columns& columns);
    std::string create_table();
    std::string insert(const std::string& table, const Columns& columns);
    std::string change(const std::string& table, const Columns& columns);
    std::string merge(const std::string& table, const Columns& columns);
    std::string alter(const std::string& table, Columns& columns);
    std::string alter_constraint(const std::string& table, const std::string& column);
    std::string transaction();
    std::string end_aborted();

    std::mt19937 random_;
    Tables tables_;
    Tables before_statement_;
    bool is_aborted_ = false;
    int made_ = 0;
    std::vector<Tables> before_;  // the transaction, and each of its savepoints
};

}  // namespace aerolith::testing
