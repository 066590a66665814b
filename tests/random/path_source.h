#pragma once

#include <string>

#include "choices.h"

namespace aerolith::testing {

/// Generates random SQL/JSON paths over random documents. Uses only features that both reference versions of
/// PostgreSQL support.
class PathSource {
  public:
    explicit PathSource(Choices& choices) : choices_(choices) {}

    /// Returns a query that calls one of the JSONPath functions or operators.
    std::string statement();
    std::string path();
    std::string document(int depth = 3);

  private:
    std::string scalar();
    std::string value(int depth);
    std::string accessor(int depth);
    std::string condition(int depth);
    std::string subscript(int depth);

    Choices& choices_;
    bool in_filter_ = false, in_subscript_ = false;
};

}  // namespace aerolith::testing
