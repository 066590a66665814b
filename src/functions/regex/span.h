#pragma once

#include <string_view>

namespace aerolith {

/// A half-open byte range of a text. Both ends are kNowhere if nothing was matched.
struct RegexSpan {
    static constexpr std::size_t kNowhere = std::string_view::npos;
    std::size_t start = kNowhere, end = kNowhere;
    bool matched() const { return start != kNowhere; }
};

}  // namespace aerolith
