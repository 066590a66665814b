#pragma once

#include <algorithm>

namespace aerolith {

/// A function's name as a template argument.
template <std::size_t n>
struct FunctionName {
    constexpr FunctionName(const char (&text)[n]) { std::copy_n(text, n, value); }
    char value[n];
};

}  // namespace aerolith
