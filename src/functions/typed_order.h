#pragma once

#include "functions/vectorise.h"
#include "types/type_info.h"

namespace aerolith {

// The six comparison operators as template arguments. To test a three-way result, call of(order, 0).
struct IsEqual {
    static bool of(auto left, auto right) { return left == right; }
};
struct IsNotEqual {
    static bool of(auto left, auto right) { return left != right; }
};
struct IsLess {
    static bool of(auto left, auto right) { return left < right; }
};
struct IsLessEqual {
    static bool of(auto left, auto right) { return left <= right; }
};
struct IsGreater {
    static bool of(auto left, auto right) { return left > right; }
};
struct IsGreaterEqual {
    static bool of(auto left, auto right) { return left >= right; }
};

template <class Is>
constexpr bool kIsEquality = std::is_same_v<Is, IsEqual> || std::is_same_v<Is, IsNotEqual>;

/// Returns the three-way comparison behind the built-in operators of `type`. Fails with 42883 if the type has none; for an
/// array, the error names the element type. With `is_for_equality`, the sign of a result may be meaningless.
Result<int (*)(Datum, Datum)> comparison_of(const TypeInfo& type, bool is_for_equality);

/// Kernel that applies the comparison `Is` to two values of any ordered type, using TypeInfo::compare.
template <class Is>
Status order_typed(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    bool has_nulls = detail::propagate_nulls(arguments, count, out);
    bool* results = out.data<bool>();
    const auto compare = TRY(comparison_of(type_info(arguments[0].type().oid), kIsEquality<Is>));
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row))
            results[row] = false;
        else
            results[row] = Is::of(compare(arguments[0].at(row), arguments[1].at(row)), 0);
    }
    return {};
}

/// Kernel for the B-tree three-way comparison support functions, such as numeric_cmp.
Status compare_typed(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                     Vector& out);

}  // namespace aerolith
