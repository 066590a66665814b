#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace aerolith {

/// A built-in function on integers of any width that ScalarTree computes without calling its kernel.
enum class IntegerOp : std::uint8_t {
    kNone,
    kAdd,
    kSubtract,
    kMultiply,
    kDivide,
    kModulo,
    kEqual,
    kNotEqual,
    kLess,
    kLessEqual,
    kGreater,
    kGreaterEqual,
};

/// Recognizes the functions by their names, such as int4pl and int84lt.
inline IntegerOp integer_op_of(std::string_view name) {
    constexpr std::string_view kSuffixes[] = {"pl", "mi", "mul", "div", "mod", "eq",
                                              "ne", "lt", "le",  "gt",  "ge"};
    const std::size_t end = name.find_first_not_of("248", 3);
    if (!name.starts_with("int") || (end != 4 && end != 5)) return IntegerOp::kNone;
    const auto* found = std::ranges::find(kSuffixes, name.substr(end));
    return static_cast<IntegerOp>(found == std::end(kSuffixes) ? 0 : found - kSuffixes + 1);
}

/// Stores the result in `left`. Returns false if it does not fit, or for a divisor below 1.
[[gnu::always_inline]] inline bool apply_integer_op(IntegerOp op, std::int64_t& left,
                                                    std::int64_t right) {
    using enum IntegerOp;
    switch (op) {
        case kAdd:
            return !__builtin_add_overflow(left, right, &left);
        case kSubtract:
            return !__builtin_sub_overflow(left, right, &left);
        case kMultiply:
            return !__builtin_mul_overflow(left, right, &left);
        case kDivide:
        case kModulo:
            if (right > 0) left = op == kDivide ? left / right : left % right;
            return right > 0;
        case kEqual:
            left = left == right;
            break;
        case kNotEqual:
            left = left != right;
            break;
        case kLess:
            left = left < right;
            break;
        case kLessEqual:
            left = left <= right;
            break;
        case kGreater:
            left = left > right;
            break;
        case kGreaterEqual:
            left = left >= right;
            break;
        case kNone:
            return false;
    }
    return true;
}

}  // namespace aerolith
