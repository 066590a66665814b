#pragma once

#include <string>
#include <vector>

#include "choices.h"

namespace aerolith::testing {

/// Generates queries and changes of a few tables, with any FROM item and any clause. Each statement has one
/// correct result, regardless of row order and of the order in which conditions are evaluated.
class QuerySource {
  public:
    /// Returns the statements that create and fill the tables.
    static const std::vector<std::string>& setup();

    explicit QuerySource(Choices& choices) : choices_(choices) {}

    std::string statement();

  private:
    enum class Type : std::uint8_t { kInt, kText, kNumeric, kBool, kDate, kInts };
    struct Column {
        std::string name;  // as it is written
        Type type;
    };
    using Columns = std::vector<Column>;
    /// The names that an expression may reference, and its remaining nesting depth.
    struct Scope {
        Columns columns;
        const Scope* outer = nullptr;
        int depth = 0;
    };
    struct Relation {
        std::string sql;
        Columns columns;
    };
    struct Query {
        std::string sql;
        std::vector<Type> types;
    };

    Type type() { return static_cast<Type>(choices_.below(6)); }
    std::string new_name(char letter) { return letter + std::to_string(++names_); }
    std::string column(Type type, const Scope& scope);
    std::string constant(Type type);
    std::string expression(Type type, const Scope& scope);
    std::string number(const Scope& scope, Type type);
    std::string printable(const Scope& scope);
    std::string text(const Scope& scope);
    std::string truth(const Scope& scope);
    std::string comparison(const Scope& scope);
    std::string subquery_test(const Scope& scope);
    std::string general(Type type, const Scope& scope);
    std::string aggregate(Type type, const Scope& scope);
    std::string window(Type type, const Scope& scope);

    Relation table();
    Relation item(const Scope& outer, const Scope& beside);
    Relation join(Relation left, const Scope& outer);
    Relation from(const Scope& outer);
    Query select(const Scope& outer, std::vector<Type> wanted);
    Query grouped(const Relation& from, const Scope& outer, std::vector<Type> wanted);
    Query query(const Scope& outer, std::vector<Type> wanted);
    std::vector<Type> some_types();
    static Columns columns_of(const std::string& alias);
    std::string change();
    std::string merge();

    Choices& choices_;
    int names_ = 0;
    std::vector<Relation> with_;  // WITH queries in scope
};

}  // namespace aerolith::testing
