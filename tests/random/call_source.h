#pragma once

#include <map>
#include <string>
#include <vector>

#include "choices.h"
#include "harness/connection.h"

namespace aerolith::testing {

/// Generates calls of a server's functions, aggregates and operators, and casts between its types. The
/// arguments are NULL, empty, extreme or nested values of every type, or the results of other calls.
class CallSource {
  public:
    /// The functions that both servers have and whose results depend only on their arguments.
    class Catalog {
      public:
        Catalog(Connection& ours, Connection& oracle);

      private:
        friend class CallSource;
        enum class Kind : char { kFunction = 'f', kOperator = 'o', kSet = 's', kAggregate = 'a' };
        struct Callable {
            std::string name;
            Kind kind;
            std::string result;
            bool repeats_last;
            std::vector<std::string> arguments;  // types
            auto operator<=>(const Callable&) const = default;
        };
        static std::vector<Callable> read(Connection& connection);

        Connection& oracle_;
        std::vector<Callable> callables_;
        std::map<std::string, std::vector<std::size_t>> by_result_;  // of those with a result
    };

    CallSource(Choices& choices, const Catalog& catalog) : choices_(choices), catalog_(catalog) {}

    std::string statement();

  private:
    using Texts = std::vector<std::string>;

    std::string value(const std::string& type, int depth);
    std::string literal(const std::string& type);
    std::string call(const Catalog::Callable& callable, int depth);
    /// Returns a call over the columns of a few rows. A call of constants would be folded, and so would not
    /// test the vectorized code.
    std::string call_over_rows(const Catalog::Callable& callable);
    static std::string written(const Catalog::Callable& callable, const Texts& arguments);
    /// Returns a call that formats or parses a string with a template.
    std::string formatting();
    std::string template_of(std::vector<Texts> fields);
    Texts argument_types(const Catalog::Callable& callable);
    std::string plain_type();
    std::string some_type();

    Choices& choices_;
    const Catalog& catalog_;
};

}  // namespace aerolith::testing
